package dev.highlander.internal.singleton.report;

import dev.highlander.Singleton;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.internal.lifeline.ProcessLifelines;
import dev.highlander.internal.log.LastingLog;
import dev.highlander.internal.log.TypedLog;
import dev.highlander.internal.request.WindDown;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.singleton.Reports;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.internal.singleton.StuckReport;
import dev.highlander.internal.supervisor.JvmExit;
import dev.highlander.internal.supervisor.TreeListener;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports the changes of a singleton to the log and to listeners. Both may block, so they run on the listener thread. */
public final class SingletonReporter implements Reports {
    /** The command {@code highlander} shows this log even without {@code -v}. */
    private static final System.Logger OUTAGES = LastingLog.named("dev.highlander.lock.outage");

    private static final System.Logger REQUESTS = LastingLog.named("dev.highlander.requests");

    /** A shorter wait is not logged. */
    private static final long BRIEF_NANOS = 300_000_000L;

    /** How often a standby checks whether the lock service is ready. The check needs no query. */
    private static final long LOOK_AGAIN_NANOS = 1_000_000_000L;

    /** How often a standby asks the lock service for a holder that it does not know yet. */
    private static final long ASK_AGAIN_NANOS = 10_000_000_000L;

    private static final String ASKED = "this node was asked to give up the key";

    private final SingletonView view;
    private final Key key;
    private final ChildSpec spec;
    private final Locks locks;
    private final String node;
    private final NodeLog nodeLog;
    private final System.Logger log;
    private final Agenda decisions;
    private final Agenda events;
    private final Listeners<Transition> listeners = new Listeners<>();
    private final CountDownLatch endReported = new CountDownLatch(1);
    private final RecentFailures failures;
    private final TreeWatch tree;
    private volatile String whyStepDown = ASKED;
    private volatile @Nullable Thread listenerThread;

    /**
     * Counts changes of state, so that a delayed line about an earlier state is dropped. Used on the thread of
     * listeners.
     */
    private long changes;

    /** Why the latest run had no reservation, so that each further run does not log the same. Used on the thread of listeners. */
    private String unreserved = "";

    /** Whether the latest status was a failure to reserve, whose reason may change within one outage. Used on the thread of listeners. */
    private boolean failsToReserve;

    /** Used on the thread of listeners. */
    private final LostWaits lostWaits = new LostWaits();

    /** Used on the thread of listeners. */
    private boolean hasCheckedFastTakeover;

    /** {@code decisions} only orders lines after the decisions that are under way. */
    public SingletonReporter(SingletonView view, NodeLog nodeLog, Agenda decisions) {
        this.view = view;
        this.key = view.key();
        this.spec = view.spec();
        this.locks = view.locks();
        this.node = locks.node().name();
        this.nodeLog = nodeLog;
        this.log = nodeLog.log;
        this.decisions = decisions;
        this.events = nodeLog.events;
        this.failures = new RecentFailures(locks.time());
        this.tree = new TreeWatch(view, nodeLog);
    }

    @Override
    public TreeListener tree() {
        return tree;
    }

    /** Makes the description of this singleton's work. {@code labelProblem} says what is wrong with its pod label. */
    public WorkCondition newWorkCondition(Supplier<Optional<Problem>> labelProblem) {
        return new WorkCondition(view, failures, tree, nodeLog.transactions, labelProblem);
    }

    /** Goes on with the reports of a wrapped singleton that its supervisor has restarted. */
    public void inheritFailures(SingletonReporter previous) {
        failures.inheritFailures(previous.failures);
        tree.inheritFailures(previous.tree);
    }

    public Optional<Transition> lastFailure() {
        return failures.lastFailure();
    }

    @Override
    public boolean isCurrent() {
        return events.isCurrent();
    }

    /** Runs {@code work} on the thread of listeners, after the events that are already queued. */
    public void execute(Runnable work) {
        events.execute(work);
    }

    public Subscription listen(SingletonListener listener) {
        return listeners.listen(listener::changed);
    }

    public void opened(Singleton singleton, List<SingletonListener> fromTheBeginning) {
        Listeners<Singleton> told = new Listeners<>();
        for (SingletonListener one : fromTheBeginning) {
            told.listen(one::opened);
            listen(one);
        }
        events.execute(() -> {
            listenerThread = Thread.currentThread();
            log.log(Level.DEBUG, "{0}: claiming the key on {1}, for {2}", key, node, spec);
            told.tell(singleton);
            standBy(0);
        });
    }

    @Override
    public void changed(Action.Changed change, OptionalLong token) {
        Optional<Duration> wait = change.to() == State.SETTLING ? view.settling() : view.standingAside();
        boolean mayBeReserved = view.mayBeReserved();
        Transition transition = new Transition(
                key,
                spec.id(),
                node,
                change.from(),
                change.to(),
                change.reason(),
                token,
                locks.time().instant(),
                Optional.ofNullable(change.cause()));
        failures.add(transition);
        events.execute(() -> publishTransition(transition, wait, mayBeReserved));
    }

    /** Makes the log name the cause of a step-down that nobody has asked for. */
    public Runnable because(String why, Runnable stepDown) {
        return () -> {
            whyStepDown = why;
            stepDown.run();
        };
    }

    /** Call this once the node has connected, because {@code listen=auto} opens its port only then. */
    private void checkFastTakeover() {
        if (!hasCheckedFastTakeover && !spec.start().diesWithProcess() && ProcessLifelines.coversOnlyThreads()) {
            logInfo(LogLines.noFastTakeover(spec));
        }
        hasCheckedFastTakeover = true;
    }

    @Override
    public void childStarts() {
        nodeLog.checkOutageGrace(spec, null);
    }

    @Override
    public void tookOverAfterFailure() {
        nodeLog.transactions.watchAfterTakeover(view);
    }

    /** Warns if the child opens {@code inner} as a singleton that needs more time to stop than the child has. */
    public void checkNested(ChildSpec inner) {
        if (view.jobs().isEmpty()) {
            nodeLog.checkOutageGrace(inner, view.outageGrace());
        }
    }

    @Override
    public String describeHalt(StuckReport report) {
        return LogLines.halting(key, report);
    }

    @Override
    public void stuck(StuckReport report) {
        String text = LogLines.stuck(spec.id(), report);
        events.execute(() -> TypedLog.log(log, Level.ERROR, new TypedLog.IgnoredKill(key + ": " + text), null));
    }

    /** Says why a shared key stays or goes. */
    public void logStayOrMove(String text) {
        events.execute(() -> write(REQUESTS, Level.INFO, text, null));
    }

    public void windsDown(WindDown.Plan before, WindDown.Plan plan) {
        LogLines.windDown(before, plan).ifPresent(this::logStayOrMove);
    }

    @Override
    public void killingCommands() {
        error(
                "killing all commands of this JVM, which is about to halt because the task " + spec.id()
                        + " has not ended.",
                null);
    }

    @Override
    public void reservationChanged(ReservationStatus status, Duration wait) {
        boolean isForStop = view.reservesForStop();
        events.execute(() -> {
            boolean isRepeated = status.lacksReservation() && status.detail().equals(unreserved);
            if (status.lacksReservation() || status.kind() == ReservationStatus.Kind.RESERVED) {
                unreserved = status.detail();
            }
            boolean hasFailedBefore = failsToReserve;
            failsToReserve = status.kind() == ReservationStatus.Kind.FAILED;
            if (isRepeated) {
                return;
            }
            if (hasFailedBefore && failsToReserve) {
                logInfo("its key still can't be reserved. " + status.detail());
            } else {
                LogLines.reservation(locks.node().name(), status, wait, isForStop)
                        .ifPresent(line -> write(OUTAGES, line.level(), line.text(), null));
            }
        });
    }

    @Override
    public void broken(Action action, Throwable cause) {
        error(
                "could not carry out " + action + ". Highlander skips this step and continues; please report this.",
                cause);
    }

    @Override
    public void locksClosed(IllegalStateException why) {
        error(
                "closed on this node, because the key can't be claimed: " + why.getMessage()
                        + " Close singletons before their locks.",
                null);
    }

    /** {@code problem} is null if the problem is over. */
    public void labelProblem(@Nullable Problem problem) {
        if (problem == null) {
            events.execute(() -> logInfo("the label of this pod is correct again."));
        } else {
            error(problem.toString(), null);
        }
    }

    private void error(String what, @Nullable Throwable cause) {
        events.execute(() -> write(log, Level.ERROR, what, cause));
    }

    /**
     * Listeners get the transition even if logging fails, as it does for an exception whose {@code getMessage} throws.
     */
    private void publishTransition(Transition transition, Optional<Duration> wait, boolean mayBeReserved) {
        changes++;
        nodeLog.forgetSettle(view);
        try {
            log.log(
                    Level.DEBUG,
                    "{0} -> {1}, {2}: {3} on {4}",
                    transition.from(),
                    transition.to(),
                    transition.reason(),
                    key,
                    node);
            LogLines.changed(transition, wait, whyStepDown)
                    .ifPresent(line -> write(log, line.level(), line.text(), line.cause()));
            if (lostWaits.isRepeatedBy(transition.from(), transition.to(), transition.reason(), transition.at())) {
                nodeLog.warnOfLostWaits(key);
            }
            if (transition.to() == State.SETTLING) {
                checkFastTakeover();
                wait.ifPresent(length -> later(BRIEF_NANOS, () -> {
                    nodeLog.settles(view, length, mayBeReserved);
                    later(BRIEF_NANOS, () -> nodeLog.logSettlesWith(view));
                }));
            } else if (transition.to() == State.STANDBY) {
                whyStepDown = ASKED;
                standBy(wait.map(Duration::toNanos).orElse(0L));
            }
        } finally {
            listeners.tell(transition);
            if (transition.to() == State.CLOSED) {
                endReported.countDown();
            }
        }
    }

    /**
     * Waits until the log and the listeners have seen the change to CLOSED. Returns at once on the listener thread,
     * which would deadlock.
     */
    public void awaitEndReported() throws InterruptedException {
        if (!isCurrent()) {
            endReported.await();
        }
    }

    /** Waits for at most {@code nanos}, and not for a listener that has called {@link System#exit}, because that call never returns. */
    public void awaitEndReportedInShutdown(long nanos) throws InterruptedException {
        Thread thread = listenerThread;
        if (thread != null && endReported.getCount() > 0) {
            JvmExit.ifCalledBy(thread, endReported::countDown);
        }
        boolean _ = endReported.await(nanos, TimeUnit.NANOSECONDS);
    }

    /** Waits until the log has the lines of all decisions so far. Returns false if a listener blocks that for 5 s. */
    public boolean flush() {
        CompletableFuture<Boolean> logged = new CompletableFuture<>();
        decisions.execute(() -> events.execute(() -> logged.complete(true)));
        return logged.completeOnTimeout(false, 5, TimeUnit.SECONDS).join();
    }

    private void logInfo(String what) {
        write(log, Level.INFO, what, null);
    }

    /** Lambdas log through this method, because the JDK's logging prints the name of the caller. */
    private void write(System.Logger to, Level level, String what, @Nullable Throwable cause) {
        to.log(level, key + ": " + what, cause);
    }

    /** Runs {@code work} after {@code nanos}, unless the state has changed by then. */
    private void later(long nanos, Runnable work) {
        long present = changes;
        events.at(Time.plus(locks.time().nanos(), nanos), () -> {
            if (changes == present) {
                work.run();
            }
        });
    }

    /** Logs which node holds the key, once that is known. */
    private void standBy(long asideNanos) {
        if (log.isLoggable(Level.INFO)) {
            later(Time.plus(asideNanos, BRIEF_NANOS), () -> askForHolder(false));
        }
    }

    /** {@code again} is true if the previous answer named this node as the holder. */
    private void askForHolder(boolean again) {
        if (!nodeLog.logsStandbys()) {
            return;
        }
        if (locks.condition().phase() != Phase.READY) {
            later(LOOK_AGAIN_NANOS, () -> askForHolder(false)); // The lock service logs its own problem.
            return;
        }
        long asked = changes;
        // The answer passes through the decisions thread, so that it can't overtake this node's own grant.
        var _ = locks.holder(key)
                .whenComplete((holder, _) -> decisions.execute(() -> events.execute(() -> {
                    if (changes == asked) {
                        onHolderAnswer(holder == null ? Optional.empty() : holder, again);
                    }
                })));
    }

    private void onHolderAnswer(Optional<Holder> holder, boolean again) {
        if (holder.isEmpty()) {
            later(ASK_AGAIN_NANOS, () -> askForHolder(false));
        } else if (!again && holder.get().node().equals(node)) {
            later(BRIEF_NANOS, () -> askForHolder(true)); // The key may just have been granted to this node.
        } else {
            logInfo(LogLines.standingBy(holder.get(), node));
            checkFastTakeover();
        }
    }
}

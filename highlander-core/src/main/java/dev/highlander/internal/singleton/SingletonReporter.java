package dev.highlander.internal.singleton;

import dev.highlander.Reason;
import dev.highlander.Singleton;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.internal.lifeline.ProcessLifelines;
import dev.highlander.internal.log.LastingLog;
import dev.highlander.internal.log.TypedLog;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.supervisor.DeadComponentException;
import dev.highlander.internal.supervisor.TreeRecipe;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Command;
import dev.highlander.supervisor.CommandFailedException;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Reports the changes of a singleton to the log and to listeners. Both may block, so they run on the listener thread. */
final class SingletonReporter {
    /** The command {@code highlander} shows this log even without {@code -v}. */
    private static final System.Logger OUTAGES = LastingLog.named("dev.highlander.lock.outage");

    private static final System.Logger REQUESTS = LastingLog.named("dev.highlander.requests");

    /** A shorter wait is not logged. */
    private static final long BRIEF_NANOS = 300_000_000L;

    /** How often a standby checks whether the lock service is ready. The check needs no query. */
    private static final long LOOK_AGAIN_NANOS = 1_000_000_000L;

    /** How often a standby asks the lock service for a holder that it does not know yet. */
    private static final long ASK_AGAIN_NANOS = 10_000_000_000L;

    /** With more singletons than this, standbys are not logged: their lines would flood the log, and each line costs a query. */
    private static final int MAX_STANDBYS_TOLD = 100;

    /** A child in a crash loop may run whenever somebody looks, so a failure is reported for this long. */
    static final Duration RECENT = Duration.ofMinutes(5);

    /** The alert for a key without a running copy waits equally long. */
    static final Duration MAX_START = Duration.ofMinutes(2);

    private static final Set<Reason> FAILURES =
            EnumSet.of(Reason.START_FAILED, Reason.FAILED, Reason.NO_PROGRESS, Reason.CRASH_LOOP);

    private static final String ASKED = "this node was asked to give up the key";

    private final Key key;
    private final ChildSpec spec;
    private final Locks locks;
    private final String node;
    private final NodeRuntime runtime;
    private final System.Logger log;
    private final Agenda decisions;
    private final Agenda events;
    private final Listeners<Transition> listeners = new Listeners<>();
    private final CountDownLatch endReported = new CountDownLatch(1);
    private final AtomicBoolean hasWarnedOfCommand = new AtomicBoolean();
    private volatile @Nullable Transition lastFailure;
    private volatile Instant lastEnd = Instant.MIN;
    private volatile Instant loopsUntil = Instant.MIN;
    private volatile Instant readyBy = Instant.MAX;
    private volatile String whyStepDown = ASKED;

    /** The present settle, once it has proved not to be brief and until it is logged. Used on the thread of listeners. */
    private @Nullable Settle unloggedSettle;

    private record Settle(Key key, Duration length, boolean mayBeLonger) {}

    /**
     * Counts changes of state, so that a delayed line about an earlier state is dropped. Used on the thread of
     * listeners.
     */
    private long changes;

    /** Why the latest run had no reservation, so that each further run does not log the same. Used on the thread of listeners. */
    private String unreserved = "";

    /** Used on the thread of listeners. */
    private boolean hasCheckedFastTakeover;

    SingletonReporter(Key key, ChildSpec spec, Locks locks, NodeRuntime runtime, NodeRuntime.Threads threads) {
        this.key = key;
        this.spec = spec;
        this.locks = locks;
        this.node = locks.node().name();
        this.runtime = runtime;
        this.log = runtime.log();
        this.decisions = threads.decisions();
        this.events = threads.events();
    }

    boolean isCurrent() {
        return events.isCurrent();
    }

    /** Runs {@code work} on the thread of listeners, after the events that are already queued. */
    void execute(Runnable work) {
        events.execute(work);
    }

    Subscription listen(SingletonListener listener) {
        return listeners.listen(listener::changed);
    }

    void opened(Singleton singleton, List<SingletonListener> fromTheBeginning) {
        Listeners<Singleton> told = new Listeners<>();
        for (SingletonListener one : fromTheBeginning) {
            told.listen(one::opened);
            listen(one);
        }
        events.execute(() -> {
            log.log(Level.DEBUG, "{0}: claiming the key on {1}, for {2}", key, node, spec);
            told.tell(singleton);
            standBy(0);
        });
    }

    /**
     * Reports a change of state.
     *
     * @param wait how long this node settles or stands aside from now on, if it does
     * @param mayBeReserved whether an earlier copy with this node's settings may have left the key reserved
     */
    void changed(
            SingletonMachine.Action.Changed change,
            OptionalLong token,
            Optional<Duration> wait,
            boolean mayBeReserved) {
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
        if (change.cause() != null && FAILURES.contains(change.reason())) {
            lastFailure = transition;
        }
        boolean hasEnded = change.reason() == Reason.COMPLETED || FAILURES.contains(change.reason());
        if (hasEnded && change.from() != State.STOPPING) { // the end of a stop repeats its reason
            loopsUntil = lastEnd.plus(RECENT);
            lastEnd = transition.at();
        }
        readyBy = change.to() == State.STARTING ? transition.at().plus(MAX_START) : Instant.MAX;
        events.execute(() -> publishTransition(transition, wait, mayBeReserved));
    }

    /** Makes the log name the cause of a step-down that nobody has asked for. */
    Runnable because(String why, Runnable stepDown) {
        return () -> {
            whyStepDown = why;
            stepDown.run();
        };
    }

    /** Goes on with the reports of a wrapped singleton that its supervisor has restarted. A normal end is no trouble there. */
    void inheritFailures(SingletonReporter previous) {
        Transition failure = previous.lastFailure;
        if (failure != null) {
            lastFailure = failure;
            lastEnd = failure.at();
            loopsUntil = previous.lastEnd.isAfter(failure.at()) ? Instant.MIN : previous.loopsUntil;
        }
    }

    Optional<String> recentFailure() {
        return lastFailure()
                .filter(last -> last.at().plus(RECENT).isAfter(locks.time().instant()))
                .flatMap(Transition::cause)
                .map(cause -> "it has failed in the last " + RECENT.toMinutes() + " minutes: " + describe(cause));
    }

    /** Ends a sentence with a failure. It leaves out the message of the application's exceptions, which may hold secrets. */
    static String describe(Throwable cause) {
        if (cause instanceof CommandFailedException command) {
            return "exit status " + command.status() + ".";
        }
        return cause instanceof DeadComponentException
                ? String.valueOf(cause.getMessage())
                : cause.getClass().getName() + ".";
    }

    /** Whether the child has ended by itself twice within the {@link #RECENT} time. */
    boolean keepsEnding() {
        return locks.time().instant().isBefore(loopsUntil);
    }

    boolean isNeverReady() {
        return locks.time().instant().isAfter(readyBy);
    }

    Optional<Transition> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    /** Warns if {@code child}, which is the singleton's own or one inside it, asks in vain for an outage grace. {@code limit} is the time of what is around it, if that is fixed. */
    void checkOutageGrace(ChildSpec child, @Nullable Duration limit) {
        Duration wanted = child.outageGrace().orElse(Duration.ZERO);
        if (limit != null && wanted.compareTo(limit) > 0) {
            runtime.warnOfOutageGrace(
                    child.id(),
                    "It is inside a tree or another singleton, which has less time. Raise it there, or remove it from a tree.");
        } else if (!wanted.isZero() && wanted.toSeconds() == 0) {
            runtime.warnOfOutageGrace(child.id(), "It is only " + wanted.toMillis() + " ms. Check its unit.");
        } else if (!wanted.isZero() && child.start() instanceof Command) {
            runtime.warnOfOutageGrace(
                    child.id(), "It is a command, which is killed in time instead. Remove the setting.");
        }
    }

    /** Warns once if other nodes take this process's death as the end of a tree, whose child at {@code path} starts a command. */
    void startsCommand(String path) {
        if (spec.start() instanceof TreeRecipe tree && tree.diesWithProcess() && !hasWarnedOfCommand.getAndSet(true)) {
            events.execute(() -> write(log, Level.WARNING, LogLines.unseenCommand(path), null));
        }
    }

    /** Call this once the node has connected, because {@code listen=auto} opens its port only then. */
    private void checkFastTakeover() {
        if (!hasCheckedFastTakeover && !spec.start().diesWithProcess() && ProcessLifelines.coversOnlyThreads()) {
            logInfo(LogLines.noFastTakeover(spec));
        }
        hasCheckedFastTakeover = true;
    }

    void stuck(String text) {
        events.execute(() -> TypedLog.log(log, Level.ERROR, new TypedLog.IgnoredKill(key + ": " + text), null));
    }

    /** Says why a shared key stays or goes. */
    void placement(String text) {
        events.execute(() -> write(REQUESTS, Level.INFO, text, null));
    }

    void killingCommands() {
        error(
                "killing all commands of this JVM, which is about to halt because the task " + spec.id()
                        + " has not ended.",
                null);
    }

    /** See {@link LogLines#reservation}. */
    void reservation(ReservationStatus status, Duration wait, boolean isForStop) {
        events.execute(() -> {
            boolean isRepeated = status.lacksReservation() && status.detail().equals(unreserved);
            if (status.lacksReservation() || status.kind() == ReservationStatus.Kind.RESERVED) {
                unreserved = status.detail();
            }
            if (!isRepeated) {
                LogLines.reservation(locks.node().name(), status, wait, isForStop)
                        .ifPresent(line -> write(OUTAGES, line.level(), line.text(), null));
            }
        });
    }

    void broken(SingletonMachine.Action action, Throwable cause) {
        error(
                "could not carry out " + action + ". Highlander skips this step and continues; please report this.",
                cause);
    }

    void locksClosed(IllegalStateException why) {
        error(
                "closed on this node, because the key can't be claimed: " + why.getMessage()
                        + " Close singletons before their locks.",
                null);
    }

    /** {@code problem} is null if the problem is over. */
    void labelProblem(@Nullable Problem problem) {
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
        unloggedSettle = null;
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
            if (transition.to() == State.SETTLING) {
                checkFastTakeover();
                wait.ifPresent(length -> later(BRIEF_NANOS, () -> {
                    unloggedSettle = new Settle(key, length, mayBeReserved);
                    later(BRIEF_NANOS, this::logSettles);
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

    /** Logs one line for all keys of this node that began to settle at about the same time, with the shortest of their waits. */
    private void logSettles() {
        List<Settle> all = new ArrayList<>();
        for (SingletonRunner runner : unloggedSettle == null ? List.<SingletonRunner>of() : runtime.open()) {
            Optional.ofNullable(runner.reporter().unloggedSettle).ifPresent(all::add);
            runner.reporter().unloggedSettle = null;
        }
        all.stream().min(Comparator.comparing(Settle::length)).ifPresent(shortest -> {
            String keys =
                    Sentences.list(all.stream().map(each -> each.key.toString()).toList());
            log.log(
                    Level.INFO,
                    keys + ": " + LogLines.settling(shortest.length, shortest.mayBeLonger || all.size() > 1));
        });
    }

    /**
     * Waits until the log and the listeners have seen the change to CLOSED. Returns at once on the listener thread,
     * which would deadlock.
     */
    void awaitEndReported() throws InterruptedException {
        if (!isCurrent()) {
            endReported.await();
        }
    }

    /** Waits until the log has the lines of all decisions so far. Returns false if a listener blocks that for 5 s. */
    boolean flush() {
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
        if (runtime.size() > MAX_STANDBYS_TOLD) {
            return;
        }
        if (locks.condition().phase() != Phase.READY) {
            later(LOOK_AGAIN_NANOS, () -> askForHolder(false)); // The lock service logs its own problem.
            return;
        }
        long asked = changes;
        // The answer passes through the decisions thread, so that it can't overtake this node's own grant.
        var unused = locks.holder(key)
                .whenComplete((holder, unreachable) -> decisions.execute(() -> events.execute(() -> {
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

package dev.highlander.internal.singleton;

import dev.highlander.Reason;
import dev.highlander.Singleton;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.internal.job.JobsStart;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.reservation.HiddenShelf;
import dev.highlander.internal.reservation.NodeReservations;
import dev.highlander.internal.reservation.OutageGrace;
import dev.highlander.internal.reservation.ReclaimRunner;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.reservation.ReservingClaimant;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.singleton.StopRules.CleanUp;
import dev.highlander.internal.supervisor.ChildExecutor;
import dev.highlander.internal.supervisor.OutageStop;
import dev.highlander.internal.supervisor.TreeScope;
import dev.highlander.internal.thread.WrongThread;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildInfo;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link SingletonMachine}: passes events to it, and carries out its actions.
 *
 * <p>The machine and its actions run on the decisions thread of {@link NodeRuntime}, and must not block. Code that
 * might block, such as a child, runs on other threads.
 *
 * <p>{@link Reserving} knows what the key is reserved for, and {@link StuckChild} halts the JVM. Requests, placement, location and the pod
 * label are in {@link SingletonHints}, because safety does not depend on them.
 *
 * <p>The supervisor of a wrapped child sees this runner as a {@link Child}.
 */
public final class SingletonRunner implements Child {
    private final Key key;
    private final ChildSpec spec;
    private final Locks locks;
    private final NodeRuntime runtime;
    private final SingletonMachine machine;
    private final StuckChild stuckChild;
    private final SingletonReporter reporter;
    private final SingletonHints hints;
    private final Agenda decisions;
    private final ChildExecutor executor;
    private final @Nullable NodeReservations reservations;
    private final HiddenShelf hiddenShelf;
    private final @Nullable ReclaimRunner reclaim;
    private final Optional<SameMachineGroup> group;
    final Reserving reserving;
    final TreeWatch tree = new TreeWatch(this);
    final NestedStops.CloseCalls nesting = new NestedStops.CloseCalls();
    private final CompletableFuture<Exit> closed = new CompletableFuture<>();
    private final CompletableFuture<Void> stuckAtClose = new CompletableFuture<>();

    private @Nullable Claim claim;
    private volatile ClaimListener currentClaim = new ClaimListener();
    private LeaseDisturbances disturbances = new LeaseDisturbances();
    private Agenda.@Nullable Timer timer;
    private long wakeAt = Long.MAX_VALUE;
    private final Runnable wake; // made beforehand, since there may be no memory for it later
    private boolean expectsClose;
    private boolean closing;
    private boolean shutsDown;
    private boolean hasOutrunItsGrace;
    private @Nullable PendingRelease pendingRelease;
    private long toldProgressOf = Long.MIN_VALUE;
    private volatile State state = State.STANDBY;
    private volatile boolean isListed = true;
    private volatile long asideUntil = Long.MIN_VALUE;
    private volatile @Nullable ChildUnderTerm child;

    /** The place of a wrapped singleton under its supervisor. */
    volatile @Nullable TreeScope outerScope;

    public SingletonRunner(
            Key key,
            ChildSpec spec,
            Locks locks,
            SingletonMachine.Policy policy,
            NodeRuntime runtime,
            NodeRuntime.Threads threads,
            JvmHalt halt,
            SingletonHints.Settings settings,
            Function<ChildSpec, Optional<OutageGrace>> outageGraces,
            boolean isFreedByRestart) {
        this.key = key;
        this.spec = spec;
        this.locks = locks;
        this.runtime = runtime;
        this.machine = new SingletonMachine(policy);
        this.stuckChild = new StuckChild(this, machine, halt);
        this.decisions = threads.decisions();
        this.executor = threads.executor();
        this.reservations = threads.reservations();
        this.hiddenShelf = threads.hiddenShelf();
        this.reserving = Reserving.of(this, outageGraces);
        this.group = settings.machine();
        this.wake = () -> handle(new Event.Wake());
        this.reporter = new SingletonReporter(key, spec, locks, runtime, threads);
        this.hints = new SingletonHints(this, settings, runtime, threads);
        this.reclaim = isFreedByRestart && reservations != null ? reservations.openJavaJobs(key) : null;
    }

    public void open(Singleton asUsersSeeIt, List<SingletonListener> listeners) {
        reporter.opened(asUsersSeeIt, listeners);
        hints.open();
    }

    public List<OpenJob> jobs() {
        return spec.start() instanceof StartWithTerm start && start.recipe() instanceof JobsStart jobs
                ? jobs.open()
                : List.of();
    }

    /** Rule G7: a supervisor's stop is no shutdown, until that supervisor is closed itself. */
    @Override
    public void stop(StopReason why, long killBy) {
        TreeScope scope = outerScope;
        if (scope == null || scope.isShuttingDown()) {
            close(why, killBy);
            return;
        }
        nesting.closedBy(Thread.currentThread());
        post(new Event.Close(why, killBy, true));
        scope.onShutdown(() -> post(new Event.Close(why, killBy)));
    }

    void close(StopReason why, long killBy) {
        nesting.closedBy(Thread.currentThread());
        post(new Event.Close(why, killBy));
    }

    @Override
    public void kill(StopReason why) {
        stop(why, 0);
    }

    /** Rule 4: gives up reservations but stops nothing, because the process may be killed before this singleton's turn to close. */
    void expectClose() {
        decisions.execute(this::stopReserving);
    }

    private void stopReserving() {
        expectsClose = true;
        ChildUnderTerm present = child;
        if (present != null) {
            present.expectClose();
        }
        if (!closed.isDone() && currentClaim.hold instanceof ReservedHold hold) {
            hold.shutsDown();
        }
    }

    void tick() {
        post(new Event.Wake());
    }

    /** Treats the key as lost, because {@code other} has lost its own. */
    void loseWith(SingletonRunner other) {
        ClaimListener present = currentClaim;
        Hold hold = present.hold;
        if (hold != null) {
            present.lost(hold, other.currentClaim.loss);
        }
    }

    /** Ends a close without any wait for the lock service, because a singleton that has lost its key may be waiting for it. */
    void hurry() {
        if (StopRules.hurriesChild(shutsDown, reserving.reservesKey())) {
            endTerm(); // this aborts the child's connections, as after a loss
            handle(new Event.Hurry());
        }
        finishRelease();
    }

    /** Whether the hold is lost, or lasts only by a reservation. */
    boolean hasLostLock() {
        assert decisions.isCurrent() : WrongThread.record();
        return machine.isLost() || reservation().kind() == ReservationStatus.Kind.WITHOUT_LOCK;
    }

    Agenda decisions() {
        return decisions;
    }

    Key key() {
        return key;
    }

    Locks locks() {
        return locks;
    }

    Lease lease() {
        return locks.guarantee().lease().orElse(Lease.DEFAULT);
    }

    LeaseDisturbances disturbances() {
        return disturbances;
    }

    ChildSpec spec() {
        return spec;
    }

    public State state() {
        return state;
    }

    /** Lists the child. A standby lists it too, as not alive. */
    @Override
    public List<ChildInfo> children() {
        return List.of(new ChildInfo(spec.id(), spec.type(), state.hasChild()));
    }

    Optional<Duration> settling() {
        Hold hold = currentClaim.hold;
        return state == State.SETTLING && hold != null ? Optional.of(until(hold.startNotBefore())) : Optional.empty();
    }

    public ReservationStatus reservation() {
        return currentClaim.hold instanceof ReservedHold hold ? hold.status() : ReservationStatus.NONE;
    }

    Optional<ReservedHold> reservedHold() {
        return currentClaim.hold instanceof ReservedHold hold ? Optional.of(hold) : Optional.empty();
    }

    /** Null unless there is a child whose key is not lost. */
    @Nullable
    Hold holdOfChild() {
        return child == null || machine.isLost() ? null : currentClaim.hold;
    }

    Optional<Duration> standingAside() {
        long end = asideUntil;
        return end <= locks.time().nanos() ? Optional.empty() : Optional.of(until(end));
    }

    private Duration until(long end) {
        return Duration.ofNanos(Math.max(0, end - locks.time().nanos()));
    }

    public SingletonHints hints() {
        return hints;
    }

    SingletonReporter reporter() {
        return reporter;
    }

    @Override
    public CompletableFuture<Exit> ended() {
        return closed;
    }

    @Override
    public CompletableFuture<Void> stuck() {
        return stuckAtClose;
    }

    boolean isClosing() {
        assert decisions.isCurrent() : WrongThread.record();
        return closing;
    }

    boolean hasChild() {
        return child != null;
    }

    @Nullable
    ChildUnderTerm child() {
        return child;
    }

    Optional<HeldTerm> term() {
        ChildUnderTerm present = child;
        return present == null ? Optional.empty() : Optional.of(present.term());
    }

    /** The started service object, while the child runs and the key is certainly held. */
    @Override
    public Optional<Object> startedService() {
        ChildUnderTerm present = child;
        return present != null && state == State.RUNNING && present.term().isHeld()
                ? present.startedService()
                : Optional.empty();
    }

    @Override
    public boolean owns(Thread thread) {
        boolean isOnOurThread = decisions.isCurrent() || executor.isCurrent() || reporter.isCurrent();
        return (isOnOurThread && thread == Thread.currentThread()) || childOwns(thread);
    }

    boolean childOwns(Thread thread) {
        ChildUnderTerm present = child;
        return present != null && present.owns(thread);
    }

    @Override
    public boolean isPrompt() {
        return true;
    }

    private void post(Event event) {
        decisions.execute(() -> handle(event));
    }

    void handle(Event event) {
        assert decisions.isCurrent() : WrongThread.record();
        try {
            ChildUnderTerm present = child;
            long progressedAt =
                    present == null ? Long.MIN_VALUE : present.term().progressedAt();
            if (progressedAt > toldProgressOf) {
                toldProgressOf = progressedAt;
                decide(new Event.Progressed(progressedAt));
            }
            decide(event);
            if (event instanceof Event.Close close) {
                onClose(close);
            }
            if (closing && machine.state() == State.STUCK) {
                stuckAtClose.complete(null);
                synchronized (closed) {
                    closed.notifyAll();
                }
            }
            NestedStops.setLosing(this, machine.isLosing());
        } finally {
            scheduleWake();
        }
    }

    private void onClose(Event.Close close) {
        closing = true;
        shutsDown |= close.why() != StopReason.YIELDED && !close.keepsOutageGrace();
        informTree();
        if (shutsDown) {
            stopReserving();
        }
        if (closed.isDone() || !(currentClaim.hold instanceof ReservedHold)) {
            return;
        }
        NestedStops.onClosing(this);
        if (close.killBy() != Long.MAX_VALUE) {
            decisions.at(StopRules.releaseDeadline(close.killBy(), locks.time().nanos()), this::finishRelease);
        }
    }

    private void informTree() {
        ChildUnderTerm present = child;
        OutageStop stop = machine.outageStop();
        if (present != null && stop != null) {
            present.announce(stop);
        }
        if (present != null && (shutsDown || machine.isLosing())) {
            present.beginShutdown();
        }
    }

    /** Sets the timer for the next deadline, even after a failure: an unwatched child could outlive its lease. */
    private void scheduleWake() {
        Agenda.Timer before = timer;
        wakeAt = machine.wakeAt(deadBy());
        timer = wakeAt == Long.MAX_VALUE ? null : decisions.at(wakeAt, wake);
        if (before != null) {
            before.cancel();
        }
        stuckChild.watchCommands();
    }

    private void decide(Event event) {
        Time time = locks.time();
        long leap;
        long deadBy;
        long steps;
        do { // retry until all three values reflect the same clock leaps
            leap = time.leap();
            deadBy = deadBy();
            steps = time.steps();
        } while (leap != time.leap());
        long now = time.nanos();
        disturbances.recordDeadline(deadBy, leap, steps, Time.plus(now, -wakeAt));
        wakeAt = Long.MAX_VALUE;
        List<Action> actions = machine.on(event, now, deadBy, disturbances.stepped());
        if (machine.state() != State.STOPPING && machine.state() != State.STUCK) {
            disturbances.outlasted();
        }
        asideUntil = machine.asideUntil();
        informTree();
        for (Action action : actions) {
            if (pendingRelease != null && pendingRelease.tryPostpone(action)) {
                continue;
            }
            if (action instanceof Action.Release) {
                beginRelease(action);
            } else {
                tryToPerform(action);
            }
        }
    }

    private void beginRelease(Action release) {
        endTerm(); // code that still has the term must not trust it
        List<CleanUp> steps = StopRules.stepsBeforeRelease(
                closing && NestedStops.isAwaited(this), hints.hasLabel(), hasOutrunItsGrace);
        hasOutrunItsGrace = false;
        pendingRelease = new PendingRelease(this, release, steps);
        pendingRelease.run();
    }

    private void finishRelease() {
        if (pendingRelease != null) {
            pendingRelease.releaseNow();
        }
    }

    /** Begins {@code step}, and runs {@code then} when it is over. Returns false instead if there is nothing to wait for. */
    boolean awaits(CleanUp step, Runnable then) {
        return switch (step) {
            case REMOVE_LABEL -> hints.awaitsRemovalOfLabel(then);
            case STORE_OUTCOMES -> reserving.awaitsOutcomes(then);
            case FREE_RESERVATION -> currentClaim.hold instanceof ReservedHold hold && hold.awaitsFreeing(then);
        };
    }

    void tryToPerform(Action action) {
        assert decisions.isCurrent() : WrongThread.record();
        try {
            perform(action);
        } catch (Throwable t) {
            reporter.broken(action, t); // the remaining actions must still run
        }
    }

    long deadBy() {
        Hold hold = currentClaim.hold;
        return hold == null ? Long.MAX_VALUE : hold.deadBy();
    }

    private void perform(Action action) {
        if (action instanceof Action.Claim) {
            claim();
        } else if (action instanceof Action.Withdraw) {
            withdraw();
        } else if (action instanceof Action.StartChild) {
            startChild();
        } else if (action instanceof Action.StopChild stop) {
            if (stop.why() == StopReason.LOST || stop.why() == StopReason.CONFLICT) {
                endTerm();
            }
            withChild(present -> present.stop(stop.why(), stop.killAt()));
        } else if (action instanceof Action.KillChild kill) {
            hasOutrunItsGrace = !machine.isLost();
            withChild(present -> present.kill(kill.why()));
            if (machine.isLosing()) {
                long at = StopRules.survivesKillAt(locks.time().nanos(), machine.wakeAt(deadBy()));
                decisions.at(at, () -> NestedStops.afterKill(this));
            }
        } else if (action instanceof Action.CutOffChild cut) {
            term().ifPresent(term -> term.cutOff.begin(cut.haltAt()));
        } else if (action instanceof Action.Stuck stuck) {
            stuckChild.report(stuck.lost(), stuck.halting());
        } else if (action instanceof Action.Halt halting) {
            stuckChild.halt(halting.reprieve());
        } else if (action instanceof Action.Release release) {
            currentClaim.release(ending(release.why()));
        } else if (action instanceof Action.Changed changed) {
            changed(changed);
        } else if (action instanceof Action.Over over) {
            hints.close();
            TreeScope scope = outerScope;
            if (scope != null && over.exit().isFailure() && spec.restart().after(over.exit())) {
                hints.reportUntilRestart(scope);
            }
            NestedStops.closed(this);
            closed.complete(over.exit());
            runtime.leave(this);
        }
    }

    /**
     * Runs {@code task} on the child. Does nothing if there is no child: the start has failed, and the machine is about
     * to get that event.
     */
    private void withChild(Consumer<ChildUnderTerm> task) {
        ChildUnderTerm present = child;
        if (present != null) {
            executor.execute(() -> task.accept(present));
        }
    }

    /** Gives one of the {@link Endings}, with which a ledger records the end of {@code term}, in place of the reason's name. */
    public static void nameEnding(Term term, String words) {
        if (term instanceof HeldTerm held) {
            held.nameEnding(words);
        }
    }

    private String ending(Reason why) {
        ChildUnderTerm present = child;
        Optional<String> named =
                present == null ? Optional.empty() : present.term().ending();
        return named.orElse(Endings.of(why));
    }

    private void endTerm() {
        ChildUnderTerm present = child;
        if (present != null) {
            present.term().end();
        }
    }

    private void startChild() {
        boolean isNewTerm = !currentClaim.isUsed;
        currentClaim.isUsed = true;
        ChildUnderTerm next;
        try {
            ChildUnderTerm before = child;
            HeldTerm term = before != null
                    ? before.term().again()
                    : new HeldTerm(
                            Objects.requireNonNull(currentClaim.hold),
                            locks.node().name(),
                            locks.time(),
                            runtime.notHeld());
            term.whenPublished(hints::locationChanged);
            term.cutOff.setPossible(machine.mayCutOff());
            next = new ChildUnderTerm(spec, term, locks.time(), decisions, executor, this::post, tree);
        } catch (Throwable t) {
            post(new Event.Ended(Exit.notStarted(t)));
            return;
        }
        child = next;
        if (expectsClose) {
            stopReserving();
        }
        ThreadTerms.add(this);
        executor.execute(next::begin);
        reporter.checkOutageGrace(spec, null);
        if (isNewTerm) {
            reserving.termBegins(Objects.requireNonNull(currentClaim.hold));
        }
    }

    /** Passes an event of a child to the machine. Ignores events of earlier children. */
    private void post(ChildUnderTerm about, Event event) {
        decisions.execute(() -> {
            if (child == about) {
                handle(event);
            }
        });
    }

    private void claim() {
        ClaimListener next = new ClaimListener();
        currentClaim = next;
        try {
            claim = locks.claim(
                    key, reservations == null ? hiddenShelf.around(key, next) : reservations.around(key, next));
        } catch (IllegalStateException e) {
            reporter.locksClosed(e);
            close(StopReason.SHUTDOWN, Long.MAX_VALUE);
        }
    }

    /** Leaves the queue. There is no claim if the locks were closed before it. */
    private void withdraw() {
        Claim present = claim;
        claim = null;
        currentClaim.withdraw();
        if (present != null) {
            present.withdraw();
        }
    }

    /** See {@link ChildUnderTerm#whyStuck}. */
    Optional<String> whyStuck() {
        return Optional.ofNullable(child).flatMap(ChildUnderTerm::whyStuck);
    }

    private void changed(Action.Changed changed) {
        OptionalLong token = token(changed.to());
        hints.beforeChange(changed);
        if (!changed.to().hasChild()) {
            endTerm();
            child = null;
            ThreadTerms.remove(this);
        }
        if (changed.to() == State.STOPPING) {
            nesting.childStops();
            stuckChild.stopBegins();
        } else if (changed.to() == State.CLOSED) {
            unlist();
            if (reclaim != null) {
                reclaim.close(); // before close() returns, because a checkpoint by CRaC fails on an open socket
            }
        }
        synchronized (closed) {
            state = changed.to();
            closed.notifyAll();
        }
        if (changed.from() == State.SETTLING || changed.to() == State.SETTLING) {
            for (OpenJob job : jobs()) {
                job.settles(changed.to() == State.SETTLING);
            }
        }
        hints.afterChange(changed);
        reporter.changed(
                changed,
                token,
                changed.to() == State.SETTLING ? settling() : standingAside(),
                reserving.mayBeReserved());
    }

    /** Takes this singleton and its jobs off all lists. Call this before the state changes, because {@code close()} may return at once. */
    private void unlist() {
        isListed = false;
        OpenSingletons.forget(new OpenSingleton(this));
        runtime.closeJobs(jobs());
    }

    boolean isListed() {
        return isListed;
    }

    private OptionalLong token(State next) {
        ChildUnderTerm present = child;
        if (present != null) {
            return OptionalLong.of(present.term().token());
        }
        Hold hold = currentClaim.hold;
        return next == State.STARTING && hold != null ? OptionalLong.of(hold.token()) : OptionalLong.empty();
    }

    /** Waits until {@link #state()} matches {@code wanted}. Returns false after {@code nanos} of real time. */
    boolean await(Predicate<State> wanted, long nanos) throws InterruptedException {
        long end = Time.plus(Time.system().nanos(), nanos);
        synchronized (closed) {
            while (!wanted.test(state)) {
                long left = end - Time.system().nanos();
                if (left <= 0) {
                    return false;
                }
                closed.wait(left / 1_000_000, (int) (left % 1_000_000));
            }
            return true;
        }
    }

    /** One claim, and the hold that it is granted. Events of an earlier claim are ignored. */
    private final class ClaimListener implements ReservingClaimant {
        private volatile @Nullable Hold hold;
        /** A hold that the decisions thread has not seen yet. */
        private volatile @Nullable Hold incoming;

        /** The cause, if {@link #hold} is lost. A lease may end without a word from the lock service. */
        private volatile Loss loss = Loss.EXPIRED;

        private volatile boolean withdrawn;
        /** Whether a child was started under {@link #hold}. */
        private boolean isUsed;

        @Override
        public void granted(Hold granted) {
            incoming = granted;
            decisions.execute(() -> {
                incoming = null;
                if (!withdrawn && hold == null) {
                    hold = granted;
                    isUsed = false;
                    loss = Loss.EXPIRED;
                    disturbances = new LeaseDisturbances();
                    handle(new Event.Granted());
                } else {
                    granted.release(Hold.NOT_STARTED);
                }
            });
            if (withdrawn) {
                granted.release(Hold.NOT_STARTED); // the agenda may be closed, and never run the task above
            }
        }

        @Override
        public void startable(Hold startable) {
            hints.beforeStart(() -> postIfCurrent(startable, new Event.Startable()));
        }

        @Override
        public void lost(Hold lostHold, Loss why) {
            loss = why;
            postIfCurrent(lostHold, new Event.Lost(why, reserving.outageGraceNanosUnder(lostHold)));
        }

        @Override
        public boolean diesWithProcess() {
            return spec.start().diesWithProcess();
        }

        @Override
        public void deadlineFell() {
            tick();
        }

        @Override
        public void outlived(ReservedHold outlived) {
            postIfCurrent(outlived, new Event.ReservationUnneeded());
        }

        @Override
        public void doubtStore() {
            jobs().forEach(OpenJob::doubtStore);
        }

        @Override
        public void statusChanged(ReservedHold about) {
            reporter.reservation(about.status(), about.timeLeft(), reserving.isForStop());
            hints.reservationChanged();
            if (state == State.SETTLING) {
                hints.locationChanged();
            }
        }

        @Override
        public Reserver sharedKey() {
            return group.map(jobs -> jobs.reserverFor(SingletonRunner.this)).orElse(Reserver.NONE);
        }

        @Override
        public String fingerprint() {
            return reclaim == null ? "" : reclaim.fingerprint();
        }

        private void postIfCurrent(Hold about, Event event) {
            decisions.execute(() -> {
                if (currentClaim == this && hold == about) {
                    if (event instanceof Event.Lost) {
                        endTerm(); // even if an orderly stop is under way
                    }
                    handle(event);
                }
            });
        }

        /**
         * Releases a hold that was granted but has not reached the decisions thread yet. This must happen before the
         * singleton ends, because the caller that closes the singleton may close the locks next.
         */
        void withdraw() {
            withdrawn = true;
            Hold late = incoming;
            if (late != null) {
                late.release(Hold.NOT_STARTED);
            }
        }

        void release(String ending) {
            Hold present = hold;
            hold = null;
            if (present != null) {
                present.release(isUsed ? ending : Hold.NOT_STARTED);
            }
        }
    }
}

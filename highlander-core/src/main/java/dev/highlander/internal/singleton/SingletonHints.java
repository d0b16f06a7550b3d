package dev.highlander.internal.singleton;

import dev.highlander.Reason;
import dev.highlander.Standstill;
import dev.highlander.State;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.location.Locatable;
import dev.highlander.internal.location.ReportedLocation;
import dev.highlander.internal.placement.Failures;
import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.placement.Placeable;
import dev.highlander.internal.placement.Placement;
import dev.highlander.internal.placement.PlacementMachine;
import dev.highlander.internal.placement.PlacementRunner;
import dev.highlander.internal.request.LocalSingleton;
import dev.highlander.internal.request.MoveMessage;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.request.WorkReport;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.supervisor.TreeScope;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.spi.PodLabel;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Connects one singleton to the features that safety does not depend on: requests, placement, location and the pod label.
 *
 * <p>This class reads the state of its runner, and gives the machine only three events: {@link Event.Standstill}, {@link Event.Deferral}
 * and {@link Event.StepDown}. None of them grants a key or extends a lease, so a wrong hint never causes a second copy.
 */
public final class SingletonHints implements LocalSingleton, Placeable, Locatable {
    /** A daemon of an agent claims its key after this time, even if it was not dealt. */
    private static final long MAX_OPENING_NANOS = 60_000_000_000L;

    /**
     * The settings of these features.
     *
     * @param address the address to report, unless the term publishes its own
     * @param mobility {@code NONE}, unless the singleton is a job of an agent
     * @param machine present for a shared key, and for each of its jobs
     */
    public record Settings(
            @Nullable URI address,
            Placement placement,
            Mobility mobility,
            boolean obeysOnlyStored,
            @Nullable PodLabel label,
            Optional<SameMachineGroup> machine) {
        static final Settings NONE =
                new Settings(null, Placement.ANYWHERE, Mobility.NONE, false, null, Optional.empty());

        Settings with(AgentJobRecipe job) {
            return new Settings(address, placement, job.mobility(), obeysOnlyStored, label, job.machine());
        }
    }

    private final SingletonRunner runner;
    private final Settings settings;
    private final Locks locks;
    private final NodeRuntime runtime;
    private final Agenda decisions;
    private final PlacementRunner placements;
    private final @Nullable LabelKeeper label;
    private final Role role;
    private final WorkCondition work;

    /** Whether the child is being stopped so that any other node gets the key. */
    private boolean gives;

    private volatile Mobility mobility = Mobility.NONE;
    private volatile boolean isMovedByHand;
    private volatile boolean isTargetOfMove;
    private volatile long makesWayUntil = Long.MIN_VALUE;
    private volatile boolean opened;

    SingletonHints(SingletonRunner runner, Settings settings, NodeRuntime runtime, NodeRuntime.Threads threads) {
        this.runner = runner;
        this.settings = settings;
        this.locks = runner.locks();
        this.runtime = runtime;
        this.decisions = threads.decisions();
        this.placements = threads.placements();
        this.role = settings.machine().isPresent()
                ? settings.machine().get().roleOf(runner)
                : new Role(runner, settings.placement());
        this.work = new WorkCondition(runner);
        PodLabel wanted = settings.label();
        this.label = wanted == null ? null : new LabelKeeper(wanted, key(), locks.time(), threads, runner.reporter());
    }

    @Override
    public Key key() {
        return runner.key();
    }

    @Override
    public State state() {
        return runner.state();
    }

    // Calls from the runner.

    /** Gives the machine its first events, after which it claims the key unless it has to leave it to others. */
    void open() {
        if (label != null) {
            decisions.execute(label::begin);
        }
        role.opened();
        runner.jobs().forEach(job -> job.whenFailed(this::placementChanged));
        opened = true;
        int betterRanks = placement().rank(locks.node().name());
        Mobility first = settings.mobility();
        mobility = first == Mobility.OPENS ? Mobility.STAYS : first;
        if (first == Mobility.OPENS) {
            decisions.execute(() -> {
                defer(MAX_OPENING_NANOS);
                mobility = first;
            });
        } else if (betterRanks > 0) {
            // Nodes of a better rank may be starting, too.
            decisions.execute(() -> defer(betterRanks * PlacementMachine.TURN_NANOS));
        }
        standstillsChanged();
    }

    /** Called on the decisions thread, while the runner still shows its old state and child. */
    void beforeChange(Action.Changed changed) {
        work.stateChanges();
        endOpening();
        if (!changed.to().hasChild()) {
            isMovedByHand &= !runner.hasChild();
        }
    }

    /** Called on the decisions thread, once the runner shows its new state. */
    void afterChange(Action.Changed changed) {
        if (label != null) {
            label.follow(changed.to() == State.RUNNING ? runner.term().orElse(null) : null);
        }
        locationChanged();
        role.stateChanged();
        gives = changed.to() == State.STOPPING
                && (!makesWay() || role.namesSuccessor())
                && (changed.reason() == Reason.CLOSED || changed.reason() == Reason.STEPPED_DOWN);
        if (gives) {
            placements.lookNext();
        } else {
            placements.lookSoon();
        }
    }

    void reservationChanged() {
        role.reservationChanged();
    }

    void locationChanged() {
        runtime.locations().changed(this);
    }

    /** Delays a start until this node has had the chance to learn of drains and pauses. A shared key may give way instead. */
    void beforeStart(Runnable start) {
        runtime.standstills().whenInformed(() -> {
            decisions.execute(role::beforeStart);
            start.run();
        });
    }

    void close() {
        if (label != null) {
            label.cancel();
        }
    }

    void reportUntilRestart(TreeScope scope) {
        runtime.moves().reportUntilRestart(this);
        scope.onShutdown(() -> runtime.moves().forget(this));
    }

    // Drains, pauses and moves.

    @Override
    public void standstillsChanged() {
        if (opened) { // otherwise open() calls this later
            decisions.execute(() -> {
                for (OpenJob job : runner.jobs()) {
                    job.standstillsChanged();
                }
                role.standstillsChanged();
                placements.lookSoon(); // or other nodes might name this one as the next holder
            });
        }
    }

    /** Call this on the decisions thread. */
    void standStill(boolean begins) {
        runner.handle(new Event.Standstill(begins));
    }

    @Override
    public List<String> awaitedJobs() {
        return role.awaitedJobs();
    }

    @Override
    public boolean followsAnotherKey() {
        return role instanceof FollowerRole;
    }

    Optional<Standstill> standstill() {
        return runtime.standstillOf(key(), settings.machine(), obeysOnlyStored());
    }

    @Override
    public boolean obeysOnlyStored() {
        return settings.obeysOnlyStored();
    }

    @Override
    public void stepDown(long nanos) {
        handOver(() -> runner.handle(new Event.StepDown(Time.plus(locks.time().nanos(), nanos))));
    }

    @Override
    public void makeWay(long nanos) {
        makeWay(nanos, "");
    }

    @Override
    public void makeWay(long nanos, String to) {
        makesWayUntil = Time.plus(locks.time().nanos(), nanos);
        if (nanos == 0) {
            cancelHandover(Instant.MAX);
            decisions.execute(() -> defer(0));
            return;
        }
        handOver(() -> {
            if (role.movesTo(to)) { // the request may have waited for hours
                makesWayUntil = Time.plus(locks.time().nanos(), nanos);
            }
            defer(nanos);
            runner.handle(new Event.StepDown(locks.time().nanos()));
        });
    }

    private void handOver(Runnable action) {
        decisions.execute(() -> role.handOver(action));
    }

    @Override
    public boolean hasWaitingHandover() {
        return role.hasWaitingHandover();
    }

    @Override
    public void cancelHandover(Instant askedBy) {
        decisions.execute(() -> role.cancelHandover(askedBy));
    }

    @Override
    public void hear(MoveMessage.Had message) {
        decisions.execute(() -> role.hear(message));
    }

    /** Then a request is meant for the node of that run. */
    private boolean waitsForRun() {
        return runner.reservation().kind() == ReservationStatus.Kind.WAITS;
    }

    private boolean makesWay() {
        return locks.time().nanos() < makesWayUntil;
    }

    @Override
    public MoveMessage.@Nullable Share share() {
        return switch (state()) {
            case SETTLING -> waitsForRun() ? MoveMessage.Share.WAITS : MoveMessage.Share.HAS;
            case STARTING, RUNNING, STUCK -> role.windsDown() ? MoveMessage.Share.LEAVES : MoveMessage.Share.HAS;
            case STANDBY ->
                runner.standingAside().isPresent() || makesWay() || role.mayNotRun()
                        ? MoveMessage.Share.LEAVES
                        : MoveMessage.Share.WAITS;
            case STOPPING -> MoveMessage.Share.LEAVES;
            case CLOSED -> null;
        };
    }

    @Override
    public Optional<String> hindrance() {
        if (!placement().isCandidate()) {
            return Optional.of("It is not a candidate for this key.");
        }
        Optional<String> ofRole = role.hindrance();
        if (ofRole.isPresent() && standstill().isEmpty()) {
            return ofRole;
        }
        if (makesWay()) {
            return Optional.of("Another move of the key is in progress. Try again in a moment.");
        }
        return standstill()
                .map(what -> "It obeys this: " + what + ".")
                .or(() -> runner.standingAside()
                        .map(time -> "It stands aside for other nodes after a step-down or a failure. Try again in "
                                + (time.toSeconds() + 1) + " s."));
    }

    public WorkCondition work() {
        return work;
    }

    @Override
    public Optional<Trouble> trouble() {
        return work.trouble();
    }

    @Override
    public Optional<WorkReport.Sign> signOfWork() {
        return work.signOfWork();
    }

    @Override
    public Optional<ReservationReport> reservationReport() {
        return work.reservationReport();
    }

    boolean runsJobs() {
        return state().hasChild() && !runner.jobs().isEmpty();
    }

    @Override
    public Optional<UnreservedWarning> exposure() {
        return runner.reservedHold().filter(any -> state().hasChild()).flatMap(runner.reserving::exposure);
    }

    @Override
    public void report(Runnable logging) {
        runner.reporter().execute(logging);
    }

    // Placement, and the balance of agents.

    @Override
    public Placement placement() {
        return role.placement();
    }

    void placementChanged() {
        decisions.execute(placements::lookSoon);
    }

    @Override
    public PlacementMachine.Stage stage() {
        return switch (state()) {
            case SETTLING ->
                awaitsReservation() || role.wantsBack() ? PlacementMachine.Stage.RUNS : PlacementMachine.Stage.SETTLES;
            case STOPPING -> gives ? PlacementMachine.Stage.GIVES : PlacementMachine.Stage.RUNS;
            case STARTING, RUNNING, STUCK -> PlacementMachine.Stage.RUNS;
            case STANDBY, CLOSED ->
                share() == MoveMessage.Share.WAITS ? PlacementMachine.Stage.WAITS : PlacementMachine.Stage.LEAVES;
        };
    }

    /** Placement must then leave the lock here, because the proof of a death ends the wait for a reservation only in this hold. */
    private boolean awaitsReservation() {
        return runner.reservedHold().filter(ReservedHold::awaitsReservation).isPresent();
    }

    @Override
    public void defer(long nanos) {
        endOpening();
        runner.handle(new Event.Deferral(Time.plus(locks.time().nanos(), nanos)));
    }

    private void endOpening() {
        if (mobility == Mobility.OPENS) {
            mobility = Mobility.STAYS;
        }
    }

    @Override
    public Mobility mobility() {
        Mobility given = mobility == Mobility.STAYS && role.isMisplaced() ? Mobility.BUSY : mobility;
        if (given != Mobility.BUSY) {
            return given;
        }
        boolean isIdle = state() == State.RUNNING && role.isIdle();
        return isMovedByHand ? Mobility.STAYS : isIdle ? Mobility.IDLE : Mobility.BUSY;
    }

    @Override
    public Failures failures() {
        boolean isPlaced = (isMovedByHand && isTargetOfMove)
                || settings.machine().isPresent()
                || !settings.placement().isAnywhere();
        return isPlaced ? Failures.NONE : role.failures();
    }

    @Override
    public void leaveWhenIdle(long nanos) {
        Runnable leave = runner.reporter().because("a job keeps failing on this node", () -> stepDown(nanos));
        role.leaveWhenIdle(nanos == 0 ? null : leave);
    }

    @Override
    public void movesByHand(boolean isTarget) {
        isTargetOfMove = isTarget;
        isMovedByHand = true;
    }

    // Location and the pod label.

    @Override
    public @Nullable ReportedLocation location() {
        return work.location(settings.address());
    }

    Optional<Problem> labelProblem() {
        return label == null ? Optional.empty() : label.problem();
    }

    /** Whether this singleton sets a pod label called {@code name}. */
    boolean hasLabel(String name) {
        return label != null && label.name().equals(name);
    }

    boolean hasLabel() {
        return label != null;
    }

    /**
     * Takes the label off this pod. Returns false if it is off already. Otherwise {@code then} runs on the decisions thread after the
     * removal, or after a tenth of the lease if that comes first.
     */
    boolean awaitsRemovalOfLabel(Runnable then) {
        return Objects.requireNonNull(label).awaitsRemoval(runner.lease().margin(), then);
    }
}

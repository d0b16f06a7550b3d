package dev.highlander.internal.singleton.hints;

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
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.singleton.Endings;
import dev.highlander.internal.singleton.HeldTerm;
import dev.highlander.internal.singleton.HintEvents;
import dev.highlander.internal.singleton.Hints;
import dev.highlander.internal.singleton.NodeResources;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.internal.singleton.report.SingletonReporter;
import dev.highlander.internal.singleton.report.WorkCondition;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects one singleton to the features that safety does not depend on: requests, placement, location and the pod label.
 *
 * <p>This class reads the singleton's view, and acts only through {@link HintEvents}.
 */
public final class SingletonHints implements Hints, RoleOwner, LocalSingleton, Placeable, Locatable {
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
        public static final Settings NONE =
                new Settings(null, Placement.ANYWHERE, Mobility.NONE, false, null, Optional.empty());

        public Settings with(AgentJobRecipe job) {
            return new Settings(address, placement, job.mobility(), obeysOnlyStored, label, job.machine());
        }
    }

    private final SingletonView view;
    private final Supplier<HintEvents> events;
    private final SingletonReporter reporter;
    private final Settings settings;
    private final Locks locks;
    private final NodeHints node;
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

    /** {@code events} is not asked before this constructor has returned, because the runner is made with these hints. */
    public SingletonHints(
            SingletonView view,
            Supplier<HintEvents> events,
            SingletonReporter reporter,
            Settings settings,
            NodeHints node,
            PlacementRunner placements,
            NodeResources threads) {
        this.view = view;
        this.events = events;
        this.reporter = reporter;
        this.settings = settings;
        this.locks = view.locks();
        this.node = node;
        this.decisions = threads.decisions();
        this.placements = placements;
        this.role = newRole();
        this.work = reporter.newWorkCondition(this::labelProblem);
        PodLabel wanted = settings.label();
        this.label =
                wanted == null ? null : new LabelKeeper(wanted, key(), locks.time(), threads, reporter::labelProblem);
    }

    private Role newRole() {
        if (settings.machine().isPresent()) {
            return settings.machine().get().roleOf(this, decisions, reporter);
        }
        return JobsRole.suits(view.spec())
                ? new JobsRole(this, settings.placement(), decisions, reporter)
                : new Role(this, settings.placement());
    }

    @Override
    public SingletonView view() {
        return view;
    }

    @Override
    public HintEvents events() {
        return events.get();
    }

    @Override
    public Key key() {
        return view.key();
    }

    @Override
    public State state() {
        return view.state();
    }

    // Calls from the runner.

    /** Gives the machine its first events, after which it claims the key unless it has to leave it to others. */
    public void open() {
        if (label != null) {
            decisions.execute(label::begin);
        }
        role.opened();
        view.jobs().forEach(job -> job.whenFailed(this::placementChanged));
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

    @Override
    public void beforeChange(Action.Changed changed) {
        work.stateChanges();
        endOpening();
        if (!changed.to().hasChild()) {
            isMovedByHand &= !view.hasChild();
        }
    }

    @Override
    public void afterChange(Action.Changed changed) {
        if (label != null) {
            label.follow(changed.to() == State.RUNNING ? view.term().orElse(null) : null);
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

    @Override
    public void reservationChanged() {
        role.reservationChanged();
    }

    @Override
    public Reserver sharedKey() {
        return settings.machine().map(group -> group.reserverFor(this)).orElse(Reserver.NONE);
    }

    @Override
    public void locationChanged() {
        node.locations().changed(this);
    }

    /** Delays a start until this node has had the chance to learn of drains and pauses. A shared key may give way instead. */
    @Override
    public void beforeStart(Runnable start) {
        node.standstills.whenInformed(() -> {
            decisions.execute(role::beforeStart);
            start.run();
        });
    }

    @Override
    public void close() {
        if (label != null) {
            label.cancel();
        }
    }

    @Override
    public void reportUntilRestart(TreeScope scope) {
        node.moves.reportUntilRestart(this);
        scope.onShutdown(this::stopReporting);
    }

    /** Undoes {@link #reportUntilRestart}. */
    public void stopReporting() {
        node.moves.forget(this);
    }

    // Drains, pauses and moves.

    @Override
    public void standstillsChanged() {
        if (opened) { // otherwise open() calls this later
            decisions.execute(() -> {
                for (OpenJob job : view.jobs()) {
                    job.standstillsChanged();
                }
                role.standstillsChanged();
                placements.lookSoon(); // or other nodes might name this one as the next holder
            });
        }
    }

    @Override
    public List<String> awaitedJobs() {
        return role.awaitedJobs();
    }

    @Override
    public Optional<Key> followedKey() {
        return settings.machine().map(SameMachineGroup::key).filter(_ -> role instanceof FollowerRole);
    }

    @Override
    public Optional<Standstill> standstill() {
        return node.standstillOf(key(), settings.machine().map(SameMachineGroup::key), obeysOnlyStored());
    }

    @Override
    public boolean obeysOnlyStored() {
        return settings.obeysOnlyStored();
    }

    /** A step-down that this node has decided on itself. */
    public void stepDown(long nanos) {
        decisions.execute(() -> role.stepDown(() -> standAside(nanos)));
    }

    @Override
    public void leave(long nanos) {
        decisions.execute(() -> role.handOver(() -> {
            nameEndingAsMove();
            standAside(nanos);
        }));
    }

    /** Lets the ledger tell an operator's request from the balance. A term that is already ending keeps its own reason. */
    private void nameEndingAsMove() {
        if (state() == State.STARTING || state() == State.RUNNING) {
            view.term().ifPresent(term -> HeldTerm.nameEnding(term, Endings.MOVED));
        }
    }

    private void standAside(long nanos) {
        events().send(new Event.StepDown(Time.plus(locks.time().nanos(), nanos)));
    }

    @Override
    public void hurry() {
        decisions.execute(role::hurry);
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
        decisions.execute(() -> role.move(to, () -> {
            if (role.movesTo(to)) { // the request may have waited for hours
                makesWayUntil = Time.plus(locks.time().nanos(), nanos);
            }
            if (!to.isEmpty()) { // the balance names no target
                nameEndingAsMove();
            }
            defer(nanos);
            events().send(new Event.StepDown(locks.time().nanos()));
        }));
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
        return view.reservation().kind() == ReservationStatus.Kind.WAITS;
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
                view.standingAside().isPresent() || makesWay() || role.mayNotRun()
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
                .or(() -> view.standingAside()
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

    public boolean runsJobs() {
        return state().hasChild() && !view.jobs().isEmpty();
    }

    @Override
    public Optional<UnreservedWarning> exposure() {
        return view.exposure();
    }

    @Override
    public void report(Runnable logging) {
        reporter.execute(logging);
    }

    // Placement, and the balance of agents.

    @Override
    public Placement placement() {
        return role.placement();
    }

    @Override
    public void placementChanged() {
        decisions.execute(placements::lookSoon);
    }

    /** Placement must leave a lock here while it awaits a reservation, because the proof of a death ends that wait only in this hold. */
    @Override
    public PlacementMachine.Stage stage() {
        return switch (state()) {
            case SETTLING ->
                view.awaitsReservation() || role.wantsBack()
                        ? PlacementMachine.Stage.RUNS
                        : PlacementMachine.Stage.SETTLES;
            case STOPPING -> gives ? PlacementMachine.Stage.GIVES : PlacementMachine.Stage.RUNS;
            case STARTING, RUNNING, STUCK -> PlacementMachine.Stage.RUNS;
            case STANDBY, CLOSED ->
                share() == MoveMessage.Share.WAITS ? PlacementMachine.Stage.WAITS : PlacementMachine.Stage.LEAVES;
        };
    }

    @Override
    public void defer(long nanos) {
        endOpening();
        events().send(new Event.Deferral(Time.plus(locks.time().nanos(), nanos)));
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
        Runnable leave = reporter.because("a job keeps failing on this node", () -> stepDown(nanos));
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
        return work.location(node.withServerPort(settings.address()));
    }

    public Optional<Problem> labelProblem() {
        return label == null ? Optional.empty() : label.problem();
    }

    /** Whether this singleton sets a pod label called {@code name}. */
    public boolean hasLabel(String name) {
        return label != null && label.name().equals(name);
    }

    @Override
    public boolean hasLabel() {
        return label != null;
    }

    @Override
    public boolean awaitsRemovalOfLabel(Runnable then) {
        return Objects.requireNonNull(label).awaitsRemoval(view.lease().margin(), then);
    }
}

package dev.highlander.internal.singleton.hints;

import dev.highlander.Standstill;
import dev.highlander.State;
import dev.highlander.internal.placement.Placement;
import dev.highlander.internal.request.LastHolder;
import dev.highlander.internal.request.MoveMessage;
import dev.highlander.internal.request.WindDown;
import dev.highlander.internal.request.WindDown.Phase;
import dev.highlander.internal.request.WindDown.Plan;
import dev.highlander.internal.request.WindDown.Request;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.singleton.report.SingletonReporter;
import dev.highlander.internal.thread.WrongThread;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The role of a shared key. It runs the {@link WindDown} and the {@link LastHolder} of a {@link SameMachineGroup}, on the decisions thread. */
final class SharedKeyRunner extends Role {
    /** The end of a run and a reconnect are polled, but only while they matter. */
    private static final long LOOK_AGAIN_NANOS = 100_000_000L;

    private final SameMachineGroup group;
    final Agenda decisions;
    private final SingletonReporter reporter;
    private final Locks locks;
    private final WindDown windDown = new WindDown();
    private final LastHolder lastHolder;

    private Request standstill = Request.NONE;
    private volatile @Nullable Handover handover;
    private Agenda.Timer timer = () -> {};
    private volatile Plan plan = Plan.STAY;

    /** The node to which the key is being moved, or empty. This node names it, because the asker may have left hours ago. */
    private volatile String target = "";

    SharedKeyRunner(SameMachineGroup group, RoleOwner owner, Agenda decisions, SingletonReporter reporter) {
        super(owner, Placement.ANYWHERE);
        this.group = group;
        this.decisions = decisions;
        this.reporter = reporter;
        this.locks = view.locks();
        this.lastHolder = new LastHolder(
                view.key().normal(),
                locks.guarantee().lease().orElse(Lease.DEFAULT).settle());
    }

    /** May be called on any thread. */
    Plan plan() {
        return plan;
    }

    @Override
    void opened() {
        group.opened(owner);
    }

    @Override
    void stateChanged() {
        if (!view.state().hasChild()) {
            target = "";
        }
        group.changed(owner);
    }

    @Override
    void reservationChanged() {
        changed();
    }

    @Override
    boolean movesTo(String node) {
        boolean isHolder = view.state().hasChild();
        target = isHolder ? node : "";
        return isHolder;
    }

    @Override
    boolean namesSuccessor() {
        return !target.isEmpty();
    }

    @Override
    Placement placement() {
        String to = target;
        return to.isEmpty() ? group.placement() : Placement.ANYWHERE.preferred(List.of(to));
    }

    @Override
    boolean windsDown() {
        return plan.waits();
    }

    @Override
    List<String> awaitedJobs() {
        return windsDown() ? plan.awaited() : List.copyOf(group.openRuns().keySet());
    }

    @Override
    boolean isIdle() {
        return group.isIdle();
    }

    @Override
    boolean isMisplaced() {
        return group.isMisplaced();
    }

    @Override
    void standstillsChanged() {
        standstill = owner.standstill()
                .map(what -> what.kind() == Standstill.Kind.KEY ? Request.PAUSE : Request.LEAVE)
                .orElse(Request.NONE);
        if (standstill == Request.NONE) {
            standStill(false);
        }
        step();
    }

    /** Runs {@code action} once the jobs have wound down. It replaces an earlier one. */
    @Override
    void handOver(Runnable action) {
        handover = new Handover(locks.time().instant(), action);
        step();
    }

    /** May be called on any thread. */
    @Override
    boolean hasWaitingHandover() {
        return handover != null;
    }

    @Override
    void cancelHandover(Instant askedBy) {
        if (handover != null && !handover.asked().isAfter(askedBy)) {
            handover = null;
            step();
        }
    }

    @Override
    void hear(MoveMessage.Had message) {
        lastHolder.hear(message, locks.time().nanos());
        step();
    }

    @Override
    boolean wantsBack() {
        return lastHolder.wantsBack();
    }

    @Override
    void beforeStart() {
        if (view.state() == State.SETTLING && lastHolder.givesWay(locks.time().nanos())) {
            reporter.logStayOrMove(
                    "not taking the key yet, so that the machine that ran its jobs before the outage can get it back.");
            owner.defer(LastHolder.TURN_NANOS);
        }
    }

    /** Takes a step of its own, because the caller may be in the middle of the singleton's actions. */
    void changed() {
        decisions.execute(this::step);
    }

    private void step() {
        assert decisions.isCurrent() : WrongThread.record();
        timer.cancel();
        stepWindDown();
        stepLastHolder();
        if (plan.waits() || lastHolder.wantsBack()) {
            timer = decisions.at(Time.plus(locks.time().nanos(), LOOK_AGAIN_NANOS), this::step);
        }
    }

    private void stepWindDown() {
        Handover asked = handover;
        Request request = standstill == Request.NONE && asked != null ? Request.LEAVE : standstill;
        Plan before = plan;
        plan = windDown.step(
                request, group.isHere(), request == Request.NONE ? Map.of() : group.openRuns(), group.isReleased());
        if (plan.phase() == Phase.LEAVES) {
            handover = null;
            standStill(standstill != Request.NONE);
            if (asked != null) {
                asked.action().run();
            }
        }
        if (plan.phase() != before.phase() || plan.stopsAwaited() != before.stopsAwaited()) {
            group.admitJobs();
            reporter.windsDown(before, plan);
        }
    }

    private void stepLastHolder() {
        if (plan.phase() != Phase.STAYS || view.isClosing() || view.state() == State.CLOSED) {
            lastHolder.leaves();
        } else if (group.isHere()) {
            boolean hasLock = view.reservation().kind() != ReservationStatus.Kind.WITHOUT_LOCK;
            lastHolder.runs(view.term().orElseThrow().token(), hasLock);
        } else {
            lastHolder.standsBy();
        }
        lastHolder
                .step(locks.condition().isReached(), locks.time().nanos())
                .ifPresent(message -> locks.messages()
                        .ifPresent(nodes -> MessageCodec.send(nodes, MoveMessage.write(List.of(message)))));
    }
}

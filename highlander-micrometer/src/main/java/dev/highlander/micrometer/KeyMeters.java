package dev.highlander.micrometer;

import dev.highlander.Singleton;
import dev.highlander.Standstill.Kind;
import dev.highlander.State;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The gauges of a key while this node has an open singleton for it. If a program wraps a key twice, both singletons share the
 * meters.
 */
final class KeyMeters {
    /** The other kinds already show in the state, the transitions and the gauge of the label. */
    private static final Set<Trouble.Kind> TROUBLES = EnumSet.of(
            Trouble.Kind.STOPPED,
            Trouble.Kind.STOPPED_BY_ERROR,
            Trouble.Kind.NOT_RECEIVING,
            Trouble.Kind.WORK_FAILED,
            Trouble.Kind.WORK_KEEPS_FAILING,
            Trouble.Kind.WORK_HANGS,
            Trouble.Kind.WORK_BLOCKED,
            Trouble.Kind.NEVER_READY,
            Trouble.Kind.CHILD_STUCK,
            Trouble.Kind.CHILD_KEEPS_FAILING);

    private final Meters meters;
    private final Set<Singleton> open = new CopyOnWriteArraySet<>();
    private final Map<Singleton, List<JobMeters>> jobs = new HashMap<>();
    private final Time time;

    KeyMeters(Meters meters, Time time) {
        this.time = time;
        this.meters = meters;
        meters.flag("highlander.held", "Whether this node holds the key", any(KeyMeters::holds));
        for (State state : EnumSet.complementOf(EnumSet.of(State.CLOSED))) {
            String description = "1 for the current state of the singleton on this node, and 0 for all other states";
            meters.and("state", Transitions.word(state))
                    .flag("highlander.state", description, any(each -> each.state() == state));
        }
        meters.flag(
                "highlander.interrupted",
                "Whether the singleton is running through an outage of the lock service",
                any(Singleton::isHoldInterrupted));
        for (ReservationStatus.Kind kind : EnumSet.complementOf(EnumSet.of(ReservationStatus.Kind.NONE))) {
            meters.and("state", Transitions.word(kind))
                    .flag(
                            "highlander.reservation",
                            "1 for the current state of the key's reservation on this node, and 0 for all other states",
                            any(each -> NodeHealth.reservationOf(each) == kind));
        }
        for (Trouble.Kind kind : TROUBLES) {
            meters.and("code", kind.name())
                    .flag(
                            "highlander.trouble",
                            "1 while the singleton counts as running, but its work has the trouble with this code",
                            any(each -> each.state() == State.RUNNING
                                    && NodeHealth.troubleOf(each)
                                            .filter(it -> it.kind() == kind)
                                            .isPresent()));
        }
        meters.millis(
                "highlander.reservation.wait",
                "The remaining wait for a key that an unreachable node has reserved",
                this::remainingWaitMillis);
        meters.flag("highlander.paused", "Whether the key is paused", obeys(Kind.KEY));
        meters.flag("highlander.drained", "Whether this node is drained, unless the key is paused", obeys(Kind.NODE));
        meters.flag(
                "highlander.label.problem",
                "Whether the label of this pod can't be set or removed",
                any(each -> each.labelProblem().isPresent()));
    }

    private static boolean holds(Singleton singleton) {
        State state = singleton.state();
        return (state == State.SETTLING && !awaitsReservation(singleton)) || state.hasChild();
    }

    private static boolean awaitsReservation(Singleton singleton) {
        return NodeHealth.reservationOf(singleton) == ReservationStatus.Kind.WAITS;
    }

    private long remainingWaitMillis() {
        return open.stream()
                .filter(KeyMeters::awaitsReservation)
                .flatMap(each -> each.settling().stream())
                .mapToLong(Duration::toMillis)
                .max()
                .orElse(0);
    }

    private BooleanSupplier any(Predicate<Singleton> wanted) {
        return () -> open.stream().anyMatch(wanted);
    }

    private BooleanSupplier obeys(Kind kind) {
        return any(each -> each.standstill().filter(what -> what.kind() == kind).isPresent());
    }

    void add(Singleton singleton) {
        open.add(singleton);
        Stream<JobMeters> made =
                singleton.jobs().stream().map(job -> new JobMeters(meters, time, singleton, job.name()));
        jobs.put(singleton, made.toList());
    }

    boolean removeAndIsLast(Singleton singleton) {
        Optional.ofNullable(jobs.remove(singleton)).ifPresent(each -> each.forEach(JobMeters::close));
        return open.remove(singleton) && open.isEmpty();
    }

    void close() {
        meters.close();
        jobs.values().forEach(each -> each.forEach(JobMeters::close));
        jobs.clear();
        open.clear();
    }
}

package dev.highlander.micrometer;

import dev.highlander.Singleton;
import dev.highlander.Standstill.Kind;
import dev.highlander.State;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.job.JobStatus;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The gauges of a key while this node has an open singleton for it. Several singletons of a key share the meters. That happens if a
 * program wraps the key twice, or opens it again before the earlier singleton has reported its close.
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
    private final Map<String, JobMeters> jobs = new HashMap<>();

    /** The singletons that have each job, in the order of their opening. */
    private final Map<String, List<Singleton>> owners = new HashMap<>();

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
        for (JobStatus job : singleton.jobs()) {
            List<Singleton> ofJob = owners.computeIfAbsent(job.name(), _ -> new CopyOnWriteArrayList<>());
            ofJob.add(singleton);
            jobs.computeIfAbsent(job.name(), name -> new JobMeters(meters, time, () -> shownOf(ofJob), name));
        }
    }

    /** Prefers the singleton that runs the job here, and then the latest one. */
    private static Optional<Singleton> shownOf(List<Singleton> owners) {
        return owners.stream().reduce((earlier, later) -> earlier.state().hasChild() ? earlier : later);
    }

    boolean removeAndIsLast(Singleton singleton) {
        owners.values().removeIf(ofJob -> ofJob.remove(singleton) && ofJob.isEmpty());
        for (String name : List.copyOf(jobs.keySet())) {
            if (!owners.containsKey(name)) {
                Optional.ofNullable(jobs.remove(name)).ifPresent(JobMeters::close);
            }
        }
        return open.remove(singleton) && open.isEmpty();
    }

    void close() {
        meters.close();
        jobs.values().forEach(JobMeters::close);
        jobs.clear();
        owners.clear();
        open.clear();
    }
}

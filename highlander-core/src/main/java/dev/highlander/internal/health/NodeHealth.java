package dev.highlander.internal.health;

import dev.highlander.Singleton;
import dev.highlander.Standstill;
import dev.highlander.State;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.Stall;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.annotation.concurrent.GuardedBy;

/** Judges a node. It is healthy if it runs its singletons or could, so a standby is healthy too. Any thread may ask. */
public class NodeHealth implements AutoCloseable {
    private final Locks locks;
    private final Duration timeout;
    private final Subscription subscription;

    @GuardedBy("this")
    private Reachability reachability;

    /** {@code timeout} is how long the lock service may be unreachable. */
    @SuppressWarnings("this-escape") // the listener waits for the monitor
    public NodeHealth(Locks locks, Duration timeout) {
        this.locks = locks;
        this.timeout = timeout;
        synchronized (this) { // the condition read here must not overwrite a newer one from the listener
            this.reachability = Reachability.from(locks.time().nanos());
            this.subscription = locks.listen(this::become);
            become(locks.condition());
        }
    }

    private synchronized void become(Condition condition) {
        reachability = reachability.after(condition, locks.time().nanos());
    }

    public synchronized Reachability.Verdict verdict() {
        return reachability.verdict(locks.time().nanos(), timeout);
    }

    /** Whether the node can take keys. */
    public synchronized boolean isReady() {
        return reachability.phase() == Condition.Phase.READY;
    }

    /**
     * The reason why the node is unhealthy; empty if it is healthy. An outage does not count while a run has a reservation, because a
     * liveness probe would kill the very run that is meant to outlast it.
     */
    public Optional<String> complaint(List<Singleton> singletons) {
        return singletons.stream().anyMatch(each -> each.state() == State.STUCK)
                ? Optional.of("A singleton has not stopped within its grace.")
                : Optional.of(verdict())
                        .filter(it -> !it.well() && singletons.stream().noneMatch(NodeHealth::isReserved))
                        .map(Reachability.Verdict::text);
    }

    private static boolean isReserved(Singleton singleton) {
        Kind kind = reservationOf(singleton);
        return kind == Kind.RESERVED || kind == Kind.WITHOUT_LOCK;
    }

    public static Optional<Trouble> troubleOf(Singleton singleton) {
        return singleton instanceof OpenSingleton open ? open.hints().trouble() : Optional.empty();
    }

    public static Kind reservationOf(Singleton singleton) {
        return reportOf(singleton).map(ReservationReport::kind).orElse(Kind.NONE);
    }

    private static Optional<ReservationReport> reportOf(Singleton singleton) {
        return singleton instanceof OpenSingleton open ? open.hints().reservationReport() : Optional.empty();
    }

    /** The node for whose reserved run {@code singleton} waits. */
    public static Optional<String> awaitedBy(Singleton singleton) {
        return reportOf(singleton)
                .filter(report -> report.kind() == Kind.WAITS && !report.isDamaged())
                .map(ReservationReport::detail);
    }

    /** Says why a start waits, or that a run has no lock or no reservation. The words begin in lower case. */
    public static Optional<String> reservationTextOf(Singleton singleton) {
        return singleton instanceof OpenSingleton open ? open.hints().work().reservationText() : Optional.empty();
    }

    /** Lists each {@link #reservationTextOf} with its key. */
    public static List<String> reservations(List<Singleton> singletons) {
        return singletons.stream()
                .flatMap(each -> reservationTextOf(each).map(text -> each.key() + ": " + text).stream())
                .toList();
    }

    /** Lists what is wrong on this node. A problem alone leaves it healthy, because a restart would not help. */
    public List<String> problems(List<Singleton> singletons) {
        List<String> all = new ArrayList<>();
        verdict().problem().ifPresent(problem -> all.add(problem.toString())); // it stays known between two attempts
        locks.problems().forEach(problem -> all.add(problem.toString()));
        for (Singleton singleton : singletons) {
            troubleOf(singleton)
                    .filter(trouble -> !trouble.text().isEmpty() && trouble.kind() != Trouble.Kind.WORK_FAILED)
                    .ifPresent(trouble -> all.add(singleton.key() + ": " + trouble.text()));
            reportOf(singleton)
                    .filter(report ->
                            report.isDamaged() || report.kind() == Kind.UNKNOWN || report.kind() == Kind.FAILED)
                    .ifPresent(_ -> all.addAll(reservations(List.of(singleton))));
            for (JobStatus job : singleton.jobs()) {
                job.problem().ifPresent(all::add);
                listOf(singleton, job.name())
                        .map(mark -> mark.counts().failing())
                        .filter(failing -> failing > 0)
                        .ifPresent(failing -> all.add(job.label() + " lists failing jobs: " + failing));
                stallOf(singleton, job, locks.time().instant())
                        .map(stall -> ": " + stall.sentence)
                        .or(() -> Optional.of(" is overdue").filter(_ -> job.overdue()))
                        .ifPresent(words -> all.add(job.label() + words));
            }
        }
        return all.stream().distinct().toList();
    }

    /** The summary of the jobs that {@code job} lists. Empty unless it is a reader. */
    public static Optional<ListMark> listOf(Singleton singleton, String job) {
        return singleton instanceof OpenSingleton open ? open.listOf(job) : Optional.empty();
    }

    /** Judges a job of {@code singleton}. It never stalls while its key is paused. */
    public static Optional<Stall> stallOf(Singleton singleton, JobStatus job, Instant now) {
        Standstill.Kind obeyed = singleton.standstill().map(Standstill::kind).orElse(null);
        Map<String, String> keyRecords = singleton instanceof OpenSingleton open ? open.keyRecords() : Map.of();
        return obeyed == Standstill.Kind.KEY ? Optional.empty() : Stall.of(job, now, keyRecords);
    }

    @Override
    public void close() {
        subscription.close();
    }
}

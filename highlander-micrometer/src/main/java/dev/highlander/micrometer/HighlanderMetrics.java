package dev.highlander.micrometer;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.lock.Check;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;

/**
 * The metrics of one node: the states of its singletons, and how well its leases are kept.
 *
 * <pre>{@code
 * Highlander highlander = Highlander.with(locks).listener(HighlanderMetrics.of(registry, locks));
 * }</pre>
 *
 * <p>For each key, tagged {@code key}, from when a singleton is opened here until it is closed:
 *
 * <ul>
 *   <li>{@code highlander.held}: 1 from the grant of the key to its release, except while it waits for a reserved run
 *   <li>{@code highlander.state}, tagged {@code state}: 1 for the present state, 0 for the others
 *   <li>{@code highlander.trouble}, tagged {@code code}: 1 while the work of a running singleton is {@code STOPPED},
 *       {@code STOPPED_BY_ERROR}, {@code NOT_RECEIVING}, {@code WORK_FAILED}, {@code WORK_KEEPS_FAILING}, {@code WORK_HANGS} or
 *       {@code WORK_BLOCKED}, or while its tree reports {@code NEVER_READY}, {@code CHILD_STUCK} or {@code CHILD_KEEPS_FAILING}
 *   <li>{@code highlander.interrupted}: 1 while the child goes on during an outage of the lock service
 *   <li>{@code highlander.reservation}, tagged {@code state}: 1 while a run is {@code reserved} or goes on {@code without_lock}, while its
 *       reservation is {@code prevented} or has {@code failed}, or while a start {@code waits} or the record is {@code unknown}
 *   <li>{@code highlander.reservation.wait}: the rest of that wait, or 0
 *   <li>{@code highlander.paused}: 1 while the key is paused
 *   <li>{@code highlander.drained}: 1 while this node is drained, unless the key is paused too
 *   <li>{@code highlander.label.problem}: 1 while the {@linkplain Singleton#labelProblem() pod's label} can't be set or removed
 *   <li>{@code highlander.transitions}, tagged {@code to} and {@code reason}: the number of transitions
 *   <li>{@code highlander.conflicts}: how often another node held the key as well, and won
 *   <li>{@code highlander.settle}: the time from a grant until the child may start
 *   <li>{@code highlander.takeover}: the time from a grant until the child ran here, the settle included
 * </ul>
 *
 * For each job, tagged {@code key} and {@code name}, on the holder and on standbys:
 *
 * <ul>
 *   <li>{@code highlander.job.last.success}, {@code highlander.job.next.tick}: times since 1970, or NaN if there is none
 *   <li>{@code highlander.job.unsuccessful}: the age of the earliest tick since the last success, or 0
 *   <li>{@code highlander.job.stalled}: 1 while that age is over an hour, or a run hangs. A run may take an hour, its time limit, or
 *       twice as long as a success in its history, whichever is longest
 *   <li>{@code highlander.job.overdue}, {@code highlander.job.running}, {@code highlander.job.problem}: 1 or 0, as in
 *       {@link dev.highlander.job.JobStatus}
 *   <li>{@code highlander.job.ticks}, tagged {@code outcome}: the ticks and retries that this node has accounted for
 *   <li>{@code highlander.job.listed}, {@code highlander.job.listed.waiting}, {@code highlander.job.listed.failing}: the counts of the
 *       jobs that it {@linkplain dev.highlander.job.JobSpec#listing lists}, if any. Those jobs have no meters of their own
 * </ul>
 *
 * For the lock service:
 *
 * <ul>
 *   <li>{@code highlander.ready}: 1 while claims are granted, 0 while the service can't be reached or refuses
 *   <li>{@code highlander.problem}, tagged {@code code}: 1 while the service has the {@linkplain Condition#problem() problem}
 *       with that code. The gauge of a code appears when its problem first occurs
 *   <li>{@code highlander.lease}: the length of the lease, if there is one
 *   <li>{@code highlander.check}: the time from the sending of a check to its confirmation
 *   <li>{@code highlander.lease.used}: the fraction of the lease that had passed when a check renewed it, from 0 to 1. It is
 *       0.2 if all is well, and at 0.6 the child is stopped. Its maximum shows how close the node came to a stop.
 * </ul>
 *
 * <p>Methods may be called from any thread. Counters and timers of a key stay only if a failure has closed its singleton.
 */
public final class HighlanderMetrics implements SingletonListener, AutoCloseable {
    private final Time time;

    @GuardedBy("itself")
    private final Map<Key, KeyMeters> keys = new HashMap<>();

    @GuardedBy("keys")
    private final Map<Key, Transitions> transitions = new HashMap<>();

    private final Timer checks;
    private final DistributionSummary used;
    private final Meters ofNode;
    private final ProblemGauges problems;
    private final Subscription subscription;

    private HighlanderMetrics(MeterRegistry registry, Locks locks, Tags tags) {
        this.time = locks.time();
        this.ofNode = new Meters(registry, tags);
        ofNode.flag(
                "highlander.ready",
                "Whether this node can get keys from the lock service",
                () -> locks.condition().phase() == Condition.Phase.READY);
        this.checks = new Meters(registry, tags)
                .timer("highlander.check", "The time that the lock service takes to confirm a heartbeat");
        this.used = DistributionSummary.builder("highlander.lease.used")
                .description(
                        "The fraction of the lease that had passed when a heartbeat renewed it; at 0.6 the singleton is stopped")
                .tags(tags)
                .register(registry);
        Optional<Lease> lease = locks.guarantee().lease();
        double nanos = lease.orElse(Lease.DEFAULT).nanos();
        lease.ifPresent(_ -> ofNode.millis(
                "highlander.lease",
                "The lease: how long this node may work without an answer from the lock service",
                () -> nanos / 1e6));
        this.problems = new ProblemGauges(new Meters(registry, tags), locks);
        this.subscription = locks.listenToChecks(check -> checked(check, nanos));
    }

    /** Creates the metrics of the node that uses {@code locks}. Pass them to {@link Highlander#listener}. */
    public static HighlanderMetrics of(MeterRegistry registry, Locks locks) {
        return of(registry, locks, Tags.empty());
    }

    /** Like {@link #of(MeterRegistry, Locks)}, with {@code tags} on every metric. */
    public static HighlanderMetrics of(MeterRegistry registry, Locks locks, Iterable<Tag> tags) {
        Objects.requireNonNull(registry, "registry");
        return new HighlanderMetrics(registry, locks, Tags.of(tags));
    }

    private void checked(Check check, double lease) {
        checks.record(check.latency(), TimeUnit.NANOSECONDS);
        check.left().ifPresent(left -> used.record(Math.max(0, 1 - left / lease)));
    }

    @Override
    public void opened(Singleton singleton) {
        synchronized (keys) {
            keys.computeIfAbsent(singleton.key(), key -> new KeyMeters(ofNode.part("key", key.toString()), time))
                    .add(singleton);
            transitionsOf(singleton.key()).opened();
        }
        singleton.closed().whenComplete((_, _) -> {
            synchronized (keys) {
                KeyMeters meters = keys.get(singleton.key());
                if (meters != null && meters.removeAndIsLast(singleton)) {
                    keys.remove(singleton.key());
                    meters.close();
                }
            }
        });
    }

    @Override
    public void changed(Transition transition) {
        synchronized (keys) {
            Transitions ofKey = transitionsOf(transition.key());
            ofKey.count(transition);
            if (transition.to() == State.CLOSED && ofKey.removeAfterClose(transition.reason())) {
                transitions.remove(transition.key());
            }
        }
    }

    @GuardedBy("keys")
    private Transitions transitionsOf(Key key) {
        return transitions.computeIfAbsent(key, _ -> new Transitions(ofNode.part("key", key.toString())));
    }

    /** Stops listening to the lock service, and removes the gauges. */
    @Override
    public void close() {
        subscription.close();
        problems.close();
        ofNode.close();
        synchronized (keys) {
            keys.values().forEach(KeyMeters::close);
            keys.clear();
        }
    }
}

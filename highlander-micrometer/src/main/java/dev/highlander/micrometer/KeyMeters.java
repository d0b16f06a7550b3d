package dev.highlander.micrometer;

import dev.highlander.Singleton;
import dev.highlander.Standstill;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.time.Time;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters of a key while this node has an open singleton for it. If a program wraps a key twice, both singletons share the
 * meters.
 */
final class KeyMeters {
    private final MeterRegistry registry;
    private final Tags tags;
    private final Set<Singleton> open = new CopyOnWriteArraySet<>();
    private final List<Meter> gauges = new ArrayList<>();
    private final Map<Singleton, List<JobMeters>> jobs = new HashMap<>();
    private final Time time;
    private final Timer settle;
    private final Timer takeover;
    private volatile @Nullable Instant grantedAt;

    KeyMeters(MeterRegistry registry, Tags tags, Time time) {
        this.time = time;
        this.registry = registry;
        this.tags = tags;
        gauge("highlander.held", "Whether this node holds the key", Tags.empty(), of -> of.isAnyIn(KeyMeters::holds));
        for (State state : State.values()) {
            if (state != State.CLOSED) {
                gauge(
                        "highlander.state",
                        "Whether this is the state of the singleton on this node",
                        Tags.of("state", Transitions.word(state)),
                        of -> of.isAnyIn(present -> present == state));
            }
        }
        gauge(
                "highlander.interrupted",
                "Whether the child goes on during an outage of the lock service",
                Tags.empty(),
                of -> of.open.stream().anyMatch(Singleton::isHoldInterrupted) ? 1 : 0);
        gauge("highlander.paused", "Whether the key is paused", Tags.empty(), of -> of.obeys(Standstill.Kind.KEY));
        gauge(
                "highlander.drained",
                "Whether this node is drained, unless the key is paused",
                Tags.empty(),
                of -> of.obeys(Standstill.Kind.NODE));
        gauge(
                "highlander.label.problem",
                "Whether the label of this pod can't be set or removed",
                Tags.empty(),
                of -> of.open.stream().anyMatch(each -> each.labelProblem().isPresent()) ? 1 : 0);
        settle = timer("highlander.settle", "From a grant of the key to the start that it allowed");
        takeover = timer("highlander.takeover", "From a grant of the key until the child ran here");
        new Transitions(registry, tags).show();
    }

    private void gauge(String name, String description, Tags more, ToDoubleFunction<KeyMeters> value) {
        gauges.add(Gauge.builder(name, this, value)
                .description(description)
                .tags(tags.and(more))
                .strongReference(true)
                .register(registry));
    }

    private Timer timer(String name, String description) {
        return Timer.builder(name).description(description).tags(tags).register(registry);
    }

    private static boolean holds(State state) {
        return state == State.SETTLING || state.hasChild();
    }

    private double isAnyIn(Predicate<State> wanted) {
        return open.stream().map(Singleton::state).anyMatch(wanted) ? 1 : 0;
    }

    private double obeys(Standstill.Kind kind) {
        return open.stream().flatMap(each -> each.standstill().stream()).anyMatch(each -> each.kind() == kind) ? 1 : 0;
    }

    void add(Singleton singleton) {
        open.add(singleton);
        jobs.put(
                singleton,
                singleton.jobs().stream()
                        .map(job -> new JobMeters(registry, tags, time, singleton, job.name()))
                        .toList());
    }

    boolean removeAndIsLast(Singleton singleton) {
        Optional.ofNullable(jobs.remove(singleton)).ifPresent(meters -> meters.forEach(JobMeters::close));
        return open.remove(singleton) && open.isEmpty();
    }

    /** Uses the times in the transitions, because a listener may receive them late. */
    void time(Transition transition) {
        if (transition.to() == State.SETTLING) {
            grantedAt = transition.at();
        }
        Instant from = grantedAt;
        if (from == null) {
            return;
        }
        if (transition.from() == State.SETTLING && transition.to() == State.STARTING) {
            settle.record(between(from, transition.at()));
        } else if (transition.to() == State.RUNNING) {
            takeover.record(between(from, transition.at()));
        }
        if (transition.to() != State.SETTLING && transition.to() != State.STARTING) {
            grantedAt = null; // a later start under the same grant is a restart in place
        }
    }

    /** Never negative, even if the wall clock was set back. */
    private static Duration between(Instant from, Instant to) {
        return to.isBefore(from) ? Duration.ZERO : Duration.between(from, to);
    }

    void close() {
        gauges.forEach(registry::remove);
        jobs.values().forEach(meters -> meters.forEach(JobMeters::close));
        jobs.clear();
        open.clear();
    }
}

package dev.highlander.micrometer;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Locale;

/** The counters of one key's transitions, which the registry keeps. */
record Transitions(MeterRegistry registry, Tags tags) {
    /** Registers the counters whose first step raises an alert, at zero. Prometheus sees no increase in a series that begins at 1. */
    void show() {
        conflicts();
        counter(State.STANDBY, Reason.CRASH_LOOP);
        counter(State.CLOSED, Reason.CRASH_LOOP);
    }

    void count(Transition transition) {
        counter(transition.to(), transition.reason()).increment();
        if (transition.reason() == Reason.CONFLICT) {
            conflicts().increment();
        }
    }

    private Counter counter(State to, Reason reason) {
        return Counter.builder("highlander.transitions")
                .description("Steps from one state to another")
                .tags(tags.and("to", word(to), "reason", word(reason)))
                .register(registry);
    }

    private Counter conflicts() {
        return Counter.builder("highlander.conflicts")
                .description("Another node held the key as well, and won")
                .tags(tags)
                .register(registry);
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}

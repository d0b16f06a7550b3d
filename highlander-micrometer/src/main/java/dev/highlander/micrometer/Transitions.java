package dev.highlander.micrometer;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import io.micrometer.core.instrument.Counter;
import java.util.Locale;

/** The counters of one key's transitions, which the registry keeps. */
record Transitions(Meters meters) {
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
        Meters tagged = meters.and("to", word(to)).and("reason", word(reason));
        return tagged.counter("highlander.transitions", "The number of changes of state");
    }

    private Counter conflicts() {
        return meters.counter(
                "highlander.conflicts", "How often this node gave up the key because another node held it too");
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}

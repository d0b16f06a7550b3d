package dev.highlander.micrometer;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.Transition;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The counters and timers of one key. They outlast a singleton that has failed, because its alert needs them. Not thread-safe. */
final class Transitions {
    private static final Set<Reason> ORDERLY_ENDS = Set.of(Reason.CLOSED, Reason.STOPPED, Reason.COMPLETED);

    private final Meters meters;
    private final Timer settle;
    private final Timer takeover;
    private @Nullable Instant grantedAt;
    private int openSingletons;

    /** Registers the counters whose first step raises an alert, at zero. Prometheus sees no increase in a series that begins at 1. */
    Transitions(Meters meters) {
        this.meters = meters;
        settle =
                meters.timer("highlander.settle", "The time from getting the key until this node was allowed to start");
        takeover = meters.timer(
                "highlander.takeover", "The time from getting the key until the singleton ran on this node");
        conflicts();
        counter(State.STANDBY, Reason.CRASH_LOOP);
        counter(State.CLOSED, Reason.CRASH_LOOP);
    }

    void opened() {
        openSingletons++;
    }

    /** Removes the meters if the key's last singleton has closed without a failure, and returns whether it has. */
    boolean removeAfterClose(Reason reason) {
        openSingletons = Math.max(0, openSingletons - 1);
        boolean isOver = openSingletons == 0 && ORDERLY_ENDS.contains(reason);
        if (isOver) {
            meters.close();
        }
        return isOver;
    }

    void count(Transition transition) {
        time(transition);
        counter(transition.to(), transition.reason()).increment();
        if (transition.reason() == Reason.CONFLICT) {
            conflicts().increment();
        }
    }

    /** Uses the times in the transitions, because a listener may receive them late. */
    private void time(Transition transition) {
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

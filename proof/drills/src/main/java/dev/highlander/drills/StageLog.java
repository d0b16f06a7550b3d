package dev.highlander.drills;

import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.lock.Condition;
import java.time.Duration;
import java.time.Instant;

/**
 * Writes to a node's log what becomes of its lock service and its singletons.
 *
 * @param log where it writes
 */
public record StageLog(LineLog log) {
    /** Writes the stage that a singleton has reached, if people measure it. */
    public void tell(Transition transition) {
        long token = transition.token().orElse(0);
        State to = transition.to(); // a switch would load a class during the handover
        if (to == State.SETTLING) {
            note(Line.Kind.GRANTED, transition, token);
        } else if (to == State.STARTING) {
            note(Line.Kind.STARTING, transition, token);
        } else if (to == State.STOPPING) {
            log.add(Line.Kind.STOPPING, token);
        } else if (to == State.STANDBY || to == State.CLOSED) {
            note(Line.Kind.RELEASED, transition, token);
        }
    }

    /** Writes whether the node can be granted a key. */
    public void tell(Condition condition) {
        log.add(condition.phase() == Condition.Phase.READY ? Line.Kind.READY : Line.Kind.UNREADY, 0);
    }

    /** The line has the time of the change, because listeners hear of it a little later. */
    private void note(Line.Kind kind, Transition change, long token) {
        long ago = Duration.between(change.at(), Instant.now()).toNanos();
        log.add(new Line(MachineClock.nanos() - ago, kind, token));
    }
}

package dev.highlander.cli.run;

import dev.highlander.State;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import java.util.Optional;

/**
 * Decides whether a node is healthy: it runs its command, or could. A node is unhealthy if its command is stuck, or if its lock
 * service refuses it or has been unreachable for too long. Times are nanoseconds of one clock. Not thread-safe.
 */
final class Health {
    private final long patienceNanos;
    private Condition present = Condition.connecting();
    private boolean refused;
    private boolean reached;
    private long apartSinceNanos;

    /** {@code patienceNanos} is how long the lock service may be unreachable. */
    Health(long patienceNanos, long now) {
        this.patienceNanos = patienceNanos;
        this.apartSinceNanos = now;
    }

    void condition(Condition next, long now) {
        present = next;
        if (reached && !next.isReached()) {
            apartSinceNanos = now;
        }
        reached = next.isReached();
        // A refusal lasts until the service is reached, although the phase changes with each attempt.
        refused = !reached && (refused || next.phase() == Phase.REFUSED);
    }

    Condition present() {
        return present;
    }

    /** The reason why the node is unhealthy; empty if it is healthy. */
    Optional<String> complaint(State state, long now) {
        if (state == State.STUCK) {
            return Optional.of("the command has not ended although it was killed");
        }
        if (refused) {
            return Optional.of("the lock service refuses this node");
        }
        return !reached && now - apartSinceNanos > patienceNanos
                ? Optional.of(
                        "the lock service has been out of reach for " + (now - apartSinceNanos) / 1_000_000_000L + " s")
                : Optional.empty();
    }
}

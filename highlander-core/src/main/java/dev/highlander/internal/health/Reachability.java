package dev.highlander.internal.health;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import java.time.Duration;
import java.util.Optional;

/**
 * Tracks how long a lock service has been unreachable, and why. After a refusal, the lock service retries every few seconds and
 * reports that it is connecting. This record still counts it as refused until a connection succeeds.
 *
 * @param phase its latest phase
 * @param reached whether it grants claims, or will after its first wait
 * @param refused whether there was a refusal since it was last reached
 * @param since when it was last reached, or when the tracking began, in nanoseconds
 * @param problem the latest problem that it reported
 */
public record Reachability(Phase phase, boolean reached, boolean refused, long since, Optional<Problem> problem) {
    /**
     * The effect of the lock service's condition on the health of this instance.
     *
     * @param well whether the instance is healthy
     * @param text the condition, in a sentence
     * @param problem the obstacle, or a warning if the lock service is ready
     */
    public record Verdict(boolean well, String text, Optional<Problem> problem) {}

    static Reachability from(long now) {
        return new Reachability(Phase.CONNECTING, false, false, now, Optional.empty());
    }

    Reachability after(Condition condition, long now) {
        boolean nowReached = condition.isReached();
        boolean connects = condition.phase() == Phase.CONNECTING;
        return new Reachability(
                condition.phase(),
                nowReached,
                !nowReached && (refused || condition.phase() == Phase.REFUSED),
                reached || nowReached ? now : since,
                condition.problem().or(() -> connects && !reached ? problem : Optional.empty()));
    }

    Verdict verdict(long now, Duration timeout) {
        if (phase == Phase.CLOSED) {
            return new Verdict(false, "The lock service is closed.", Optional.empty());
        }
        if (phase == Phase.READY) {
            return new Verdict(true, "The lock service is ready.", problem);
        }
        if (reached) {
            return new Verdict(true, "The lock service is connected, but can't grant keys yet.", problem);
        }
        if (refused) {
            return new Verdict(false, "The lock service refuses this node, or its locks are unsafe.", problem);
        }
        long nanos = Math.max(0, now - since);
        String text = "The lock service has been out of reach for " + nanos / 1_000_000_000 + " s.";
        return new Verdict(nanos < timeout.toNanos(), text, problem);
    }
}

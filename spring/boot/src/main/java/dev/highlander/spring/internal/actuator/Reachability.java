package dev.highlander.spring.internal.actuator;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import java.time.Duration;
import java.util.Optional;

/**
 * For how long a lock service has been out of reach, and why. A refused one is tried again every few seconds, and says
 * between that it connects: it counts as refused until it was reached.
 *
 * @param phase what it did last
 * @param reached whether claims are granted, or will be after its first wait
 * @param refused whether it has been refused since it was reached last
 * @param since when it was last reached, or this began
 * @param problem what was last said to be wrong
 */
public record Reachability(Phase phase, boolean reached, boolean refused, long since, Optional<Problem> problem) {
    /**
     * Whether an instance whose lock service is like that is well.
     *
     * @param well whether it is
     * @param text how the lock service is, in a sentence
     * @param problem what stands in its way, or what to correct although it is ready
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

    Verdict verdict(long now, Duration patience) {
        if (phase == Phase.CLOSED) {
            return new Verdict(false, "The lock service is closed.", Optional.empty());
        }
        if (phase == Phase.READY) {
            return new Verdict(true, "The lock service is ready.", problem);
        }
        if (reached) {
            return new Verdict(true, "The lock service is connected, and grants no key yet.", problem);
        }
        if (refused) {
            return new Verdict(false, "The lock service can't be relied on.", problem);
        }
        long nanos = Math.max(0, now - since);
        String text = "The lock service has been out of reach for " + nanos / 1_000_000_000 + " s.";
        return new Verdict(nanos < patience.toNanos(), text, problem);
    }
}

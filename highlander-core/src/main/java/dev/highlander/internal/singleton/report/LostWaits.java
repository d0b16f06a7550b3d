package dev.highlander.internal.singleton.report;

import dev.highlander.Reason;
import dev.highlander.State;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the wait before a start begins again and again, because the key is lost each time. One outage ends at most one wait, so two
 * in a row have a cause that lasts. Reads no clock.
 */
final class LostWaits {
    /** A shorter wait does not count, because a server that is shutting down may still grant a key for a moment. */
    private static final Duration MIN_WAIT = Duration.ofMillis(300);

    /** After a longer time as a standby, the next wait belongs to another outage, and another node may have done the work in between. */
    private static final Duration MAX_GAP = Duration.ofMinutes(1);

    private Instant waitBegan = Instant.MAX;

    /** The end of the previous wait. Null unless it has ended with a lost key. */
    private @Nullable Instant previousLoss;

    /** Returns whether this change ends a wait with a lost key, like the wait just before it. */
    boolean isRepeatedBy(State from, State to, Reason reason, Instant at) {
        if (to == State.SETTLING) {
            waitBegan = at;
            return false;
        }
        if (from != State.SETTLING || !isLoss(reason)) {
            previousLoss = null;
            return false;
        }
        if (Duration.between(waitBegan, at).compareTo(MIN_WAIT) < 0) {
            return false;
        }
        Instant previous = previousLoss;
        previousLoss = at;
        return previous != null && Duration.between(previous, waitBegan).compareTo(MAX_GAP) <= 0;
    }

    /** A conflict does not count, because the node that wins it does the work. */
    private static boolean isLoss(Reason reason) {
        return switch (reason) {
            case DISCONNECTED, EXPIRED, QUORUM, REVOKED -> true;
            default -> false;
        };
    }
}

package dev.highlander.spring.internal.messaging.listeners;

import dev.highlander.Term;
import dev.highlander.internal.singleton.TermTrust;
import java.util.Optional;

/**
 * The time in which the Kafka consumers of one start may commit. A later commit would move an offset back over those of the successor.
 *
 * <p>Only consumers that name their partitions need a limit. For those that subscribe to topics, the broker itself refuses each commit once
 * it has given the partitions to a successor.
 */
final class CommitWindow {
    private final Optional<Term> limit;
    private volatile boolean hasStopEnded;

    /** {@code limit} is empty if the window never closes. */
    CommitWindow(Optional<Term> limit) {
        this.limit = limit;
    }

    boolean isLimited() {
        return limit.isPresent();
    }

    boolean isOpen() {
        return limit.map(term -> !hasStopEnded && TermTrust.lasts(term)).orElse(true);
    }

    /** Call this before the stop returns, because the key is then released. */
    void stopEnds() {
        hasStopEnded = true;
    }
}

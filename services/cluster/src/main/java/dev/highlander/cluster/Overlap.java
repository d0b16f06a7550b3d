package dev.highlander.cluster;

import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.Instant;

/**
 * Two terms of one key that ran at the same time on two sides of a split. Both nodes are notified when the loser has stopped.
 *
 * <p>The times come from the wall clocks of two nodes, so any skew between those clocks distorts the length.
 *
 * @param key the key of both terms
 * @param winner the term that continued
 * @param loser the term that was stopped
 * @param from the time at which the later of the two was granted
 * @param to the time at which the loser had stopped
 */
public record Overlap(Key key, Contender winner, Contender loser, Instant from, Instant to) {
    /** How long both ran; zero if the clocks of the two nodes differ by more than that. */
    public Duration length() {
        Duration between = Duration.between(from, to);
        return between.isNegative() ? Duration.ZERO : between;
    }
}

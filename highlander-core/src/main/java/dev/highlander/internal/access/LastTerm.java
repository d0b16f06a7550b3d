package dev.highlander.internal.access;

import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The latest term of a key, as it is stored.
 *
 * @param token zero for an agent that has only waited for the key
 * @param node empty on tables, once the row of the node is deleted
 * @param at the last known sign of life. Often that is the start of the term, because few lock services store the time of a heartbeat
 */
public record LastTerm(
        Key key, long token, End end, Optional<String> node, Optional<Instant> at, Optional<Duration> lease) {

    /** How long the status shows a key that nobody claims, unless its holder has died or it has a job. */
    public static final Duration SHOWN_FOR = Duration.ofDays(1);

    /** How a term has ended. The names are part of the stored format. */
    public enum End {
        /** The node is gone, and its version leaves the same trace after a crash as after an orderly stop. */
        UNKNOWN,
        /** No end is stored. If the key has no holder, its node has died. */
        OPEN,
        /** The node has given up the key in order. */
        STOPPED,
        /** A reload or {@code highlander forget} has retired the key. */
        REMOVED
    }

    /** A directory implements this if its lock service keeps a trace of the last term of each key. */
    public interface Source {

        /** Reads the last term of each key, whether it is held or not. Empty if this namespace stores none. Blocks. */
        Optional<List<LastTerm>> lastTerms() throws InterruptedException;
    }

    public LastTerm with(End other) {
        return new LastTerm(key, token, other, node, at, lease);
    }
}

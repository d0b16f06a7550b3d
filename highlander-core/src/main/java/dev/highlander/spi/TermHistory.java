package dev.highlander.spi;

import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LocksUnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The {@link KeyDirectory} of a lock service implements this if it can record terms. */
public interface TermHistory {
    /**
     * Reads the latest terms of the namespace, the latest first. Blocks.
     *
     * @return empty if this namespace records none
     * @throws LocksUnavailableException if they can't be read
     */
    Optional<List<Recorded>> terms(int limit);

    /**
     * One term.
     *
     * @param ended when its child was seen to be down. For a lost term, this is the start of the next one
     * @param lost whether a later term began although this one had no orderly end
     * @param reason the cause of an orderly end, in a few words
     */
    record Recorded(
            Key key,
            long token,
            String node,
            Instant began,
            Optional<Instant> ended,
            boolean lost,
            Optional<String> reason) {}
}

package dev.highlander.internal.shared;

import java.util.Optional;

/** A store that can find out whether its server refuses all writes, although it still answers reads. */
public interface WriteProbe {
    /**
     * Tries a write that changes no record, and returns a sentence with the server's answer if it refuses. Empty if only this user lacks
     * the right to write, as a monitor does. Blocks.
     */
    Optional<String> writeRefusal();
}

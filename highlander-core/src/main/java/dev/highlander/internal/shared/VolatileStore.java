package dev.highlander.internal.shared;

import java.util.Optional;

/** A store whose server keeps its records in memory. It may lose them, or refuse all writes while it still answers reads. */
public interface VolatileStore {
    /** Rises with each possible loss of records, before the request that has met the loss returns. Returns at once. */
    long losses();

    /** Tries a write that changes no record, and returns a sentence with the server's answer if it refuses. Blocks. */
    Optional<String> writeRefusal();
}

package dev.highlander.internal.shared;

/** A store whose server keeps its records in memory, and may lose them. */
public interface VolatileStore {
    /** Rises with each possible loss of records, before the request that has met the loss returns. Returns at once. */
    long losses();
}

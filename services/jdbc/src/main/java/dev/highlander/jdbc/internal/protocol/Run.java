package dev.highlander.jdbc.internal.protocol;

import dev.highlander.spi.Moment;
import org.jspecify.annotations.Nullable;

/** One row of this node in the table of nodes, from its insert until nothing depends on it any more. */
final class Run {
    final String id;
    final Server server;
    boolean entered;
    /** The start of the present lease; null before the first confirmed heartbeat. */
    @Nullable
    Moment trust;
    /** A lower bound of the beat in this run's row. */
    long lowestBeat;
    /** The time from which this run may take keys. It is unknown before the first confirmed heartbeat. */
    long takesFrom = Long.MAX_VALUE;
    /** Whether this run must still record the end of its first wait, so that other nodes can skip their own wait. */
    boolean settles;
    /** The number of holds that are not released yet. */
    int holds;
    /** The number of releases. {@link #freedTold} is the number that the last confirmed heartbeat wrote. */
    long freed;

    long freedTold;

    Run(String id, Server server) {
        this.id = id;
        this.server = server;
    }
}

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
    /** The beat that its row has at least. */
    long lowestBeat;
    /** When it may take keys; unknown before the first confirmed heartbeat. */
    long takesFrom = Long.MAX_VALUE;
    /** Whether others shall learn that a node has waited long enough. */
    boolean settles;
    /** Holds that are not released yet. */
    int holds;
    /** The number of releases, and the number that others can read. */
    long freed;

    long freedTold;

    Run(String id, Server server) {
        this.id = id;
        this.server = server;
    }
}

package dev.highlander.jdbc.internal.protocol;

import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.spi.Moment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One row of this node in the table of nodes, from its insert until nothing depends on it any more. */
final class Life {
    final String id;
    final Server server;
    boolean entered;
    /** The start of the present lease; null before the first confirmed heartbeat. */
    @Nullable
    Moment trust;
    /** A lower bound of the beat in this life's row. */
    long lowestBeat;
    /** The time from which this life may take keys. It is unknown before the first confirmed heartbeat. */
    long takesFrom = Long.MAX_VALUE;
    /** Whether this life must still record the end of its first wait, so that other nodes can skip their own wait. */
    boolean settles;
    /** The number of holds that are not released yet. */
    int holds;
    /** The number of releases. {@link #freedTold} is the number that the last confirmed heartbeat wrote. */
    long freed;

    long freedTold;
    /**
     * The other lives of the first poll whose beats have not changed since. Such a row may be left over from before a failover. Null
     * before that poll.
     */
    private @Nullable Map<String, Long> unproven;

    Life(String id, Server server) {
        this.id = id;
        this.server = server;
    }

    void polled(List<NodeRow> rows) {
        boolean isFirst = unproven == null;
        Map<String, Long> beats = unproven == null ? new HashMap<>() : unproven;
        for (NodeRow row : rows) {
            if (isFirst && !row.life().equals(id)) {
                beats.put(row.life(), row.beat());
            } else {
                beats.computeIfPresent(row.life(), (life, first) -> first == row.beat() ? first : null);
            }
        }
        unproven = beats;
    }

    boolean hasPolled() {
        return unproven != null;
    }

    /** Whether a life that had a row after the first poll has lived on this incarnation of the server. */
    boolean sharesServerWith(@Nullable String other) {
        return other != null && unproven != null && !unproven.containsKey(other);
    }
}

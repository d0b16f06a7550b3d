package dev.highlander.jdbc.internal.protocol;

import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.spi.Moment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One row of this node in the table of nodes, from its insert until nothing depends on it any more. */
final class Life {
    final String id;
    Server server;
    /** Null unless the server seems to have changed. */
    @Nullable
    ServerChange change;
    /** Whether a connection or a heartbeat has failed under a hold, and no heartbeat was confirmed since. */
    boolean isInterrupted;

    boolean entered;
    /** The start of the present lease; null before the first confirmed heartbeat. */
    @Nullable
    Moment trust;
    /** A lower bound of the beat in this life's row. */
    long lowestBeat;
    /** The number of the last heartbeat that was sent. */
    private long lastBeat;
    /** The tokens above the clock that this life has sent, by key. The clock keeps all other tokens from being used again. */
    final Map<String, Long> raisedTokens = new HashMap<>();

    boolean hasMoved;
    /** Whether this life has begun a first wait, during which other lives may move. */
    boolean hasWaited;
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

    Request.Beat nextBeat(Server on, Mark mark) {
        return new Request.Beat(id, on.incarnation(), change == null ? lowestBeat : 0, ++lastBeat, mark.sign(freed));
    }

    void arriveAt(Server target) {
        server = target;
        change = null;
        hasMoved = true;
        unproven = null;
    }

    /** Returns the lives of the first poll whose beats have now changed for the first time. */
    Set<String> polled(List<NodeRow> rows) {
        Set<String> proven = new HashSet<>();
        boolean isFirst = unproven == null;
        Map<String, Long> beats = unproven == null ? new HashMap<>() : unproven;
        for (NodeRow row : rows) {
            if (isFirst && !row.life().equals(id)) {
                beats.put(row.life(), row.beat());
            } else if (beats.getOrDefault(row.life(), row.beat()) != row.beat()) {
                beats.remove(row.life());
                proven.add(row.life());
            }
        }
        unproven = beats;
        return proven;
    }

    boolean hasPolled() {
        return unproven != null;
    }

    /** Whether a life that had a row after the first poll has lived on this incarnation of the server. */
    boolean sharesServerWith(@Nullable String other) {
        return other != null && unproven != null && !unproven.containsKey(other);
    }
}

package dev.highlander.postgres.internal.session;

import dev.highlander.postgres.internal.protocol.PostgresProtocol;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds out whether a session has room to announce its checks, and keeps room for its {@code quiet}. A session that can send
 * neither message can't extend its trust, and its children stop. Used by one thread.
 */
final class NotifyCapacity {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    /** Announcements stop when this part of the notification queue is used. */
    private static final double QUEUE_CROWDED = 0.25;
    /** They resume below this part. */
    private static final double QUEUE_CLEAR = 0.1;

    private final SessionConnection connection;
    private final SessionSettings settings;
    /** The spare locks have this number and the next. It is random, so that no key has it. */
    private final long firstSpare = ThreadLocalRandom.current().nextLong();

    private boolean hasSpares;
    private boolean queueIsCrowded;

    NotifyCapacity(SessionConnection connection, SessionSettings settings) {
        this.connection = connection;
        this.settings = settings;
    }

    /** Reads the reply to a check. Returns whether the namespace is small and the queue has room. */
    boolean isShownBy(ResultSet row) throws SQLException {
        queueIsCrowded = row.getDouble("queue") >= (queueIsCrowded ? QUEUE_CLEAR : QUEUE_CROWDED);
        return settings.announcesBeats()
                && !queueIsCrowded
                && row.getInt("nodes") <= PostgresProtocol.MAX_ANNOUNCING_NODES;
    }

    /**
     * Returns whether this session has its two spare locks. A notification needs two places in the server's lock table: for its
     * transaction, and for the queue. The table can fill up between two checks, so the spare locks keep these places.
     */
    boolean reserve() throws SQLException {
        try {
            hasSpares = hasSpares || ask(Sql.TAKE_SPARES);
        } catch (SQLException e) {
            if (!Problems.isLeftUndone(e)) {
                throw e;
            }
        }
        if (!hasSpares) {
            boolean _ = ask(Sql.GIVE_SPARES_BACK); // the session may have got the first one
        }
        return hasSpares;
    }

    /** Frees the spare places, so that {@code quiet} can be sent. */
    void giveUp() throws SQLException {
        if (hasSpares) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "node " + settings.node().name()
                            + ": stops announcing its heartbeats, so a takeover from it takes longer. It announces them again when there are at most "
                            + PostgresProtocol.MAX_ANNOUNCING_NODES + " nodes, "
                            + PostgresProtocol.MAX_ANNOUNCED_KEYS
                            + " keys, and room in the server's notification queue and lock table.");
            hasSpares = false;
            boolean _ = ask(Sql.GIVE_SPARES_BACK);
        }
    }

    private boolean ask(String sql) throws SQLException {
        try (ResultSet row = connection.prepare(sql, firstSpare, firstSpare + 1).executeQuery()) {
            return row.next() && row.getBoolean(1);
        }
    }
}

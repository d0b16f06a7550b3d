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

    /**
     * A notification needs two places in the server's lock table: for its transaction, and for the queue. The table can fill up
     * between two checks, so spare locks keep these places.
     */
    private static final int SPARES = 2;

    private final SessionConnection connection;
    private final SessionSettings settings;
    /** Spare lock {@code i} has this number plus {@code i}. It is random, so that no key has it. */
    private final long firstSpare = ThreadLocalRandom.current().nextLong();

    private int spares;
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
                && row.getInt("nodes") <= PostgresProtocol.MOST_ANNOUNCING_NODES;
    }

    /** Returns whether this session has its spare places in the lock table. */
    boolean reserve() throws SQLException {
        try {
            while (spares < SPARES && ask(Sql.TAKE_SPARE, spares)) {
                spares++;
            }
        } catch (SQLException e) {
            if (!Problems.isLeftUndone(e)) {
                throw e;
            }
        }
        return spares == SPARES;
    }

    /** Frees the spare places, so that {@code quiet} can be sent. */
    void giveUp() throws SQLException {
        if (spares > 0) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "node " + settings.node().name()
                            + ": stops announcing its heartbeats, so a takeover from it settles in"
                            + " full. It resumes with at most " + PostgresProtocol.MOST_ANNOUNCING_NODES + " nodes, "
                            + PostgresProtocol.MOST_ANNOUNCED_KEYS
                            + " keys, and room in the server's notification queue and lock table.");
        }
        while (spares > 0) {
            boolean unused = ask(Sql.GIVE_SPARE_BACK, --spares);
        }
    }

    private boolean ask(String sql, int spare) throws SQLException {
        try (ResultSet row = connection.prepare(sql, firstSpare + spare).executeQuery()) {
            return row.next() && row.getBoolean(1);
        }
    }
}

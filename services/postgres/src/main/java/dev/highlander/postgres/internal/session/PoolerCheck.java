package dev.highlander.postgres.internal.session;

import dev.highlander.postgres.internal.protocol.LockId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds out how a pooler shares sessions. In session mode, a client keeps its server session. In transaction or
 * statement mode, the session changes, and a lock does not stay with its holder.
 *
 * <p>Two clients take turns asking which session they have, at times while the other has a transaction open. Two clients in
 * one session, or one client in two, prove that sessions change. Passing proves nothing, so safety does not rest on this
 * check. It rests on the heartbeat, which compares a digest of the session's locks and so fails in another session.
 */
final class PoolerCheck {
    /**
     * The turns of the first client ({@code a}) and the second one. Within brackets, that client has a transaction
     * open. The turns are irregular, because a pooler that hands out sessions in a circle could otherwise give each
     * client the same one every time.
     */
    private static final String TURNS = "aabbab(abba)aab[babbab]ab(bab)a[ab]bbaab";

    private static final long LOOK_AGAIN_NANOS = 5_000_000;

    /** All checks of this process use the same lock, so a pooler that keeps locks keeps only one in each session. */
    private static final LockId SCRATCH = new LockId(
            ThreadLocalRandom.current().nextInt(), ThreadLocalRandom.current().nextInt(), true);

    private final Connection first;
    private final Connector connector;
    private final long timeoutMillis;
    private int firstBackend;
    private int secondBackend;

    PoolerCheck(Connection first, Connector connector, long timeoutMillis) {
        this.first = first;
        this.connector = connector;
        this.timeoutMillis = timeoutMillis;
    }

    /** Throws if the pooler changes sessions or keeps their locks. */
    void pass() throws Exception {
        try (Connector.Link second = connector.connect(timeoutMillis)) {
            second.connection().setNetworkTimeout(Runnable::run, (int) timeoutMillis);
            second.connection().setAutoCommit(true);
            takeTurns(second.connection());
            Query.one(second.connection(), Sql.TAKE_SHARED_LOCK, SCRATCH.classId(), SCRATCH.objId());
        } catch (SQLException e) {
            throw new RefusedException(Problems.poolerUnproven(e));
        }
        seeUnlocked();
    }

    private void takeTurns(Connection second) throws SQLException, RefusedException {
        try {
            for (int i = 0; i < TURNS.length(); i++) {
                take(TURNS.charAt(i), second);
            }
        } catch (SQLException e) {
            if (isOfPooling(e)) {
                throw new RefusedException(Problems.pooler(), e);
            }
            throw e;
        }
        if (firstBackend == secondBackend) {
            throw new RefusedException(Problems.pooler());
        }
    }

    private void take(char turn, Connection second) throws SQLException, RefusedException {
        switch (turn) {
            case '(' -> first.setAutoCommit(false);
            case ')' -> first.setAutoCommit(true);
            case '[' -> second.setAutoCommit(false);
            case ']' -> second.setAutoCommit(true);
            case 'a' -> firstBackend = expect(firstBackend, backend(first));
            default -> secondBackend = expect(secondBackend, backend(second));
        }
    }

    private static int expect(int before, int now) throws RefusedException {
        if (before != 0 && before != now) {
            throw new RefusedException(Problems.pooler());
        }
        return now;
    }

    private static int backend(Connection client) throws SQLException {
        try (Statement statement = client.createStatement();
                ResultSet row = statement.executeQuery("select pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }

    /**
     * Refuses a pooler that does not reset a session when its client leaves, because it would keep the locks of a dead node.
     * The second client's session is not terminated, because it may belong to another client by now.
     */
    private void seeUnlocked() throws SQLException, RefusedException {
        long end = System.nanoTime() + timeoutMillis * 1_000_000;
        while (Query.one(first, Sql.KEEPS, secondBackend, SCRATCH.classId(), SCRATCH.objId()) != null) {
            if (System.nanoTime() - end > 0) {
                throw new RefusedException(Problems.poolerKeepsLocks());
            }
            LockSupport.parkNanos(this, LOOK_AGAIN_NANOS);
        }
    }

    /**
     * Whether the error is typical of transaction or statement pooling. Statement mode refuses transactions. In both modes,
     * prepared statements are missing or belong to other clients.
     */
    private static boolean isOfPooling(SQLException e) {
        return e.getSQLState() != null && List.of("08P01", "42P05", "26000").contains(e.getSQLState());
    }
}

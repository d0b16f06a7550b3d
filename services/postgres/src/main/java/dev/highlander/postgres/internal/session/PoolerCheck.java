package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.protocol.LockId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Finds out how a pooler shares sessions. In session mode, a client keeps its server session. In transaction or
 * statement mode, the session changes, and a lock does not stay with its holder.
 *
 * <p>Two clients take turns asking which session they have, at times while the other has a transaction open. Two clients in
 * one session, or one client in two, prove that sessions change. A heartbeat also fails in another session, because it
 * compares a digest of the session's locks. That protects a key that the node already runs, but not the start of a new one: such a
 * pooler drops the notifications for an idle client, even if it always gives that client the same session.
 */
public final class PoolerCheck {
    /**
     * The turns of the first client ({@code a}) and the second one. Within brackets, that client has a transaction
     * open. The turns are irregular, because a pooler that hands out sessions in a circle could otherwise give each
     * client the same one every time.
     */
    private static final String TURNS = "aabbab(abba)aab[babbab]ab(bab)a[ab]bbaab";

    /**
     * The number of turns while an interrupted hold waits. They expose a pooler that assigns sessions LIFO or round-robin. If other
     * clients shuffle the sessions, a pooler may pass them by chance, so {@link #finish} must follow.
     */
    private static final String FEW_TURNS = "aabbab";

    /** The first client has keys by then. It opens no transaction, because the idle timeout would not free them during one. */
    private static final String LATER_TURNS = TURNS.replace("(", "").replace(")", "");

    private static final long VISITOR_MILLIS = 3000;
    private static final int TURNS_ALONE = 10;
    private static final long LOOK_AGAIN_NANOS = 5_000_000;

    /** All checks of this process use the same lock, so a pooler that keeps locks keeps only one in each session. */
    private static final LockId SCRATCH = new LockId(
            ThreadLocalRandom.current().nextInt(), ThreadLocalRandom.current().nextInt(), true);

    private final Connection first;
    private final Connector connector;
    private final long timeoutMillis;
    private final Supplier<Subscription> room;
    private final boolean isBrief;
    private int firstBackend;
    private int secondBackend;

    /** The second client of a brief check, which stays until {@link #finish}. */
    private Connector.@Nullable Link waiting;

    private Subscription roomOfWaiting = () -> {};

    PoolerCheck(Connection first, Connector connector, long timeoutMillis) {
        this(first, connector, timeoutMillis, () -> () -> {}, false);
    }

    /** {@code room} frees a session of the pooler for the second client, until its result is closed. */
    PoolerCheck(
            Connection first, Connector connector, long timeoutMillis, Supplier<Subscription> room, boolean isBrief) {
        this.isBrief = isBrief;
        this.room = room;
        this.first = first;
        this.connector = connector;
        this.timeoutMillis = timeoutMillis;
    }

    /** Throws if the pooler changes sessions or keeps their locks. After a brief check, call {@link #finish} or {@link #abandon}. */
    void pass() throws Exception {
        if (isBrief) {
            begin();
            return;
        }
        Subscription freed = room.get();
        try (freed) {
            try (Connector.Link second = connector.connect(timeoutMillis)) {
                takeTurns(prepared(second), TURNS);
                Query.one(second.connection(), Sql.TAKE_SHARED_LOCK, SCRATCH.classId(), SCRATCH.objId());
            } catch (SQLException e) {
                throw new RefusedException(Problems.poolerUnproven(e));
            }
            seeUnlocked();
        }
    }

    private void begin() throws Exception {
        roomOfWaiting = room.get();
        try {
            waiting = connector.connect(timeoutMillis);
            takeTurns(prepared(waiting), FEW_TURNS);
        } catch (SQLException e) {
            throw new RefusedException(Problems.poolerUnproven(e));
        }
    }

    /** While this is true, the session must take no new key. */
    boolean isUnfinished() {
        return waiting != null;
    }

    /** Completes a brief check. It leaves the test for kept locks to the standbys, because a refusal would now leave keys locked. */
    void finish() throws SQLException, RefusedException {
        if (waiting != null) {
            takeTurns(waiting.connection(), LATER_TURNS);
            waiting.discard();
            waiting = null;
            roomOfWaiting.close();
        }
    }

    /** Drops the second client when the session of the first one has ended. */
    void abandon() {
        if (waiting != null) {
            waiting.abort();
        }
        roomOfWaiting.close();
    }

    /**
     * Throws if the pooler changes sessions. A pooler without a session for the second client passes, because in transaction mode
     * it would have lent the idle session of the first one. So one session is enough for a visitor.
     */
    public static void passAsVisitor(Connection first, Connector connector) throws Exception {
        PoolerCheck check = new PoolerCheck(first, connector, VISITOR_MILLIS);
        try (Connector.Link second = connector.connect(VISITOR_MILLIS)) {
            check.takeTurns(check.prepared(second), TURNS);
        } catch (SQLException e) {
            if (check.secondBackend != 0) {
                throw e;
            }
            for (int i = 0; i < TURNS_ALONE; i++) {
                check.firstBackend = expect(check.firstBackend, backend(first));
            }
        }
    }

    private Connection prepared(Connector.Link second) throws SQLException {
        Connection connection = second.connection();
        connection.unwrap(PGConnection.class).setPrepareThreshold(0);
        connection.setNetworkTimeout(Runnable::run, (int) timeoutMillis);
        connection.setAutoCommit(true);
        return connection;
    }

    private void takeTurns(Connection second, String turns) throws SQLException, RefusedException {
        try {
            for (int i = 0; i < turns.length(); i++) {
                take(turns.charAt(i), second);
                if (firstBackend == secondBackend) {
                    throw new RefusedException(Problems.pooler());
                }
            }
        } catch (SQLException e) {
            if (isOfPooling(e)) {
                throw new RefusedException(Problems.pooler(), e);
            }
            throw e;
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
                ResultSet row = statement.executeQuery("select pg_catalog.pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }

    /**
     * Refuses a pooler that does not reset a session when its client leaves, because it would keep the locks of a dead node.
     * The second client's session is not terminated, because it may belong to another client by now.
     */
    private void seeUnlocked() throws Exception {
        long end = System.nanoTime() + timeoutMillis * 1_000_000;
        while (Query.one(first, Sql.KEEPS, secondBackend, SCRATCH.classId(), SCRATCH.objId()) != null) {
            if (System.nanoTime() - end > 0) {
                tryToUnlock();
                throw new RefusedException(Problems.poolerKeepsLocks());
            }
            LockSupport.parkNanos(this, LOOK_AGAIN_NANOS);
        }
    }

    /** A pooler usually hands out the session that it got back last, and that one has the lock. */
    private void tryToUnlock() throws Exception {
        try (Connector.Link again = connector.connect(timeoutMillis)) {
            Query.one(prepared(again), Sql.GIVE_SHARED_LOCK_BACK, SCRATCH.classId(), SCRATCH.objId());
        } catch (SQLException _) {
            // The lock blocks nobody, because its number is random.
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

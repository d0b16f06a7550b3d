package dev.highlander.jdbc.internal.fence;

import dev.highlander.internal.singleton.TermFence;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** Borrows one connection for a {@link Clearing} in the background. It waits for no earlier transaction. */
public final class ClearingPass {
    /** No term aborts this connection, so a silent server would otherwise keep it from its pool, and hold up all later passes. */
    private static final int ANSWER_TIMEOUT_MILLIS = 10_000;

    interface Pass {
        void run(Connection driver, SessionMarks session) throws SQLException;
    }

    private ClearingPass() {}

    /** Clears for several new terms. Call this on a thread that works for no singleton, so that no stop waits for it. A failure is logged. */
    public static void run(DataSource pool, List<TermFence> terms, boolean isStrict) {
        try {
            onConnection(pool, isStrict, (driver, session) -> {
                for (TermFence each : terms) {
                    Clearing.runWithoutWaiting(driver, session, each, each.marks(isStrict));
                }
            });
        } catch (SQLException | RuntimeException e) {
            LoanLog.LOG.log(
                    isStrict && terms.stream().anyMatch(TermFence::excludesSuccessor) ? Level.WARNING : Level.DEBUG,
                    "Highlander could not look for transactions of earlier terms in " + Unfenced.nameOf(pool)
                            + ". They keep their rows until the work of their key takes a connection. The keys are "
                            + terms.stream().map(TermFence::key).toList() + ", and the cause is " + e);
        }
    }

    static void onConnection(DataSource pool, boolean isStrict, Pass pass) throws SQLException {
        try (Connection handle = pool.getConnection()) {
            Connection driver = KnownDriver.unwrapAny(handle);
            SessionMarks session = driver == null ? null : SessionMarks.of(driver);
            if (driver == null || session == null) {
                return;
            }
            try {
                withTimeout(driver, session, isStrict, pass);
            } finally {
                if (driver.isClosed()) {
                    Abort.showToPool(handle);
                }
            }
        }
    }

    private static void withTimeout(Connection driver, SessionMarks session, boolean isStrict, Pass pass)
            throws SQLException {
        int ownTimeoutMillis = driver.getNetworkTimeout();
        driver.setNetworkTimeout(Runnable::run, ANSWER_TIMEOUT_MILLIS);
        try {
            // A read-only pool leaves no row locks, and may lead to another deployment that has the same keys.
            if (session.unmark(driver) && !driver.isReadOnly() && session.admit(driver, isStrict)) {
                session.attempt(driver, isStrict, () -> session.aside(driver, () -> pass.run(driver, session)));
                dropSnapshot(driver, session);
            }
        } finally {
            if (session.stateOf(driver) == TransactionState.FAILED) {
                driver.close(); // the pool has not seen the failure, so it would lend this transaction out
            } else if (!driver.isClosed()) {
                driver.setNetworkTimeout(Runnable::run, ownTimeoutMillis);
            }
        }
    }

    /**
     * Commits a transaction that the pool has begun, unless it has written. The next borrower would otherwise read from the snapshot of
     * this pass, and a rollback would undo the pool's settings, such as its schema.
     */
    private static void dropSnapshot(Connection driver, SessionMarks session) throws SQLException {
        String hasNotWritten = "select pg_catalog.txid_current_if_assigned() is null";
        if (session.stateOf(driver) == TransactionState.OPEN
                && SessionMarks.query(driver, hasNotWritten, row -> row.getBoolean(1))
                        .contains(true)) {
            driver.commit();
        }
    }
}

package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.singleton.TermFence;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;

/** Borrows one connection, and makes the {@link Clearing} of several new terms on it. It waits for no earlier transaction. */
public final class ClearingPass {
    /** No term aborts this connection, so a silent server would otherwise keep it from its pool, and hold up all later passes. */
    private static final int ANSWER_TIMEOUT_MILLIS = 10_000;

    private ClearingPass() {}

    /** Call this on a thread that works for no singleton, so that no stop waits for it. A failure is logged. */
    public static void run(DataSource pool, List<TermFence> terms) {
        try (Connection handle = pool.getConnection()) {
            Connection postgres = KnownDriver.POSTGRES.unwrap(handle);
            // A read-only pool leaves no row locks, and may lead to another deployment that has the same keys.
            if (postgres != null && !postgres.isReadOnly()) {
                clear(postgres, terms);
            }
        } catch (SQLException | RuntimeException e) {
            LoanLog.LOG.log(
                    terms.stream().anyMatch(TermFence::excludesSuccessor) ? Level.WARNING : Level.DEBUG,
                    "Highlander could not look for transactions of earlier terms in " + Unfenced.nameOf(pool)
                            + ". They keep their rows until the work of their key takes a connection. The keys are "
                            + terms.stream().map(TermFence::key).toList() + ", and the cause is " + e);
        }
    }

    private static void clear(Connection postgres, List<TermFence> terms) throws SQLException {
        int ownTimeoutMillis = postgres.getNetworkTimeout();
        postgres.setNetworkTimeout(Runnable::run, ANSWER_TIMEOUT_MILLIS);
        try {
            TransactionState.withoutBeginning(postgres, () -> {
                for (TermFence each : terms) {
                    Clearing.runWithoutWaiting(postgres, each);
                }
            });
            dropSnapshot(postgres);
        } finally {
            if (TransactionState.of(postgres) == TransactionState.FAILED) {
                postgres.close(); // the pool has not seen the failure, so it would lend this transaction out
            } else if (!postgres.isClosed()) {
                postgres.setNetworkTimeout(Runnable::run, ownTimeoutMillis);
            }
        }
    }

    /**
     * Commits a transaction that the pool has begun, unless it has written. The next borrower would otherwise read from the snapshot of
     * this pass, and a rollback would undo the pool's settings, such as its schema.
     */
    private static void dropSnapshot(Connection postgres) throws SQLException {
        if (TransactionState.of(postgres) == TransactionState.OPEN && !AdvisoryLocks.areKnownToBeMissing(postgres)) {
            try (Statement statement = postgres.createStatement();
                    ResultSet row = statement.executeQuery("select pg_catalog.txid_current_if_assigned() is null")) {
                if (row.next() && row.getBoolean(1)) {
                    postgres.commit();
                }
            }
        }
    }
}

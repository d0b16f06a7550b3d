package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.schema.LedgerTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** The notes of a namespace, in a table beside its ledger that serves all namespaces. */
public final class LedgerNotes {
    /** At stricter isolation levels than the default, the server reports a concurrent change with this SQLSTATE. */
    private static final String OVERTAKEN = "40001";

    private final Connection connection;
    private final LedgerTable ledger;
    private final LedgerTable table;
    private final String namespace;
    private final PoolRights pool;
    private final long lockMillis;

    /**
     * The result of a read.
     *
     * @param notes all texts by their ids; absent if there is no table and this role may not create it
     * @param warning why this role will be unable to read notes, once the table has any
     */
    public record Reading(Optional<Map<String, String>> notes, Optional<Problem> warning) {}

    /** {@code lockMillis} is how long a statement may wait for a lock. */
    public LedgerNotes(
            Connection connection, LedgerTable ledger, Namespace namespace, PoolRights pool, long lockMillis) {
        this.pool = pool;
        this.connection = connection;
        this.ledger = ledger;
        this.table = SideTables.NOTES.in(ledger.schema());
        this.namespace = Channels.hash(namespace);
        this.lockMillis = lockMillis;
    }

    /**
     * Reads all notes, and waits at most {@code waitMillis} for a lock.
     *
     * @throws RefusedException if there may be notes that this role can't read now
     */
    public Reading read(long waitMillis) throws SQLException, RefusedException {
        return pool.reach(connection, SideTables.NOTES, () -> readRows(waitMillis));
    }

    private Reading readRows(long waitMillis) throws SQLException, RefusedException {
        TableAccess access = TableAccess.of(connection, table);
        if (!access.exists()) {
            return new Reading(access.creates() ? Optional.of(Map.of()) : Optional.empty(), Optional.empty());
        }
        RefusedException refusal = new RefusedException(access.denied(TableAccess.READ));
        if (access.mayRead()) { // otherwise the server would log an error at each read
            try {
                return new Reading(Optional.of(rows(waitMillis).all()), Optional.empty());
            } catch (SQLException e) {
                refusal = access.explain(connection, e, TableAccess.READ);
                if (Problems.isLeftUndone(e)) {
                    throw refusal;
                }
            }
        }
        try {
            if (access.isBlank(connection, waitMillis)) {
                return new Reading(Optional.of(Map.of()), Optional.of(refusal.problem()));
            }
        } catch (SQLException e) {
            throw access.explain(connection, e, TableAccess.READ);
        }
        throw refusal;
    }

    private TextRows rows(long waitMillis) {
        return new TextRows(connection, table.sql(), "note", namespace, waitMillis, Query.Source.ANY);
    }

    /** Returns false if there is no table and this role may not create it, or if it may not write there. */
    public boolean keep(String id, String note) throws SQLException, RefusedException {
        return pool.reach(connection, SideTables.NOTES, () -> keepRow(id, note));
    }

    private boolean keepRow(String id, String note) throws SQLException, RefusedException {
        TableAccess access = SideTables.NOTES.created(connection, ledger, pool, lockMillis);
        if (!access.mayWrite()) {
            return false;
        }
        try {
            rows(lockMillis).keep(id, note);
            return true;
        } catch (SQLException e) {
            if (Problems.isLeftUndone(e)) {
                throw access.explain(connection, e, TableAccess.WRITE);
            }
            throw e;
        }
    }

    /**
     * Writes the note only if it is {@code expected}. An empty text stands for no note.
     *
     * @throws RefusedException if the note can't be written
     */
    public boolean replace(String id, String expected, String note) throws SQLException, RefusedException {
        return pool.reach(connection, SideTables.NOTES, () -> replaceRow(id, expected, note));
    }

    private boolean replaceRow(String id, String expected, String note) throws SQLException, RefusedException {
        TableAccess access = SideTables.NOTES.created(connection, ledger, pool, lockMillis);
        if (!access.exists()) {
            throw new RefusedException(LedgerProblems.noSideTable("NOTES_MISSING", access));
        }
        if (!access.mayWrite()) {
            throw new RefusedException(access.denied(TableAccess.WRITE));
        }
        try {
            return rows(lockMillis).replace(id, expected, note);
        } catch (SQLException e) {
            if (OVERTAKEN.equals(e.getSQLState())) {
                return false;
            }
            throw access.explain(connection, e, TableAccess.WRITE);
        }
    }
}

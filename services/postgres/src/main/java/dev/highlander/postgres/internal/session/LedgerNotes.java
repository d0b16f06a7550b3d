package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The notes of a namespace, in a table beside its ledger that serves all namespaces. */
public final class LedgerNotes {
    private static final String OF_NOTE = " where namespace = ? and id = ?::uuid";
    /** At stricter isolation levels than the default, the server reports a concurrent change with this SQLSTATE. */
    private static final String OVERTAKEN = "40001";

    private final Connection connection;
    private final LedgerTable ledger;
    private final LedgerTable table;
    private final String namespace;
    private final long lockMillis;

    /**
     * The result of a read.
     *
     * @param notes all texts by their ids; absent if there is no table and this role may not create it
     * @param warning why this role will be unable to read notes, once the table has any
     */
    public record Reading(Optional<Map<String, String>> notes, Optional<Problem> warning) {}

    /** {@code lockMillis} is how long a statement may wait for a lock. */
    public LedgerNotes(Connection connection, LedgerTable ledger, Namespace namespace, long lockMillis) {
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
        TableAccess access = TableAccess.of(connection, table);
        if (!access.exists()) {
            return new Reading(access.creates() ? Optional.of(Map.of()) : Optional.empty(), Optional.empty());
        }
        RefusedException refusal = new RefusedException(access.denied(TableAccess.READ));
        if (access.mayRead()) { // otherwise the server would log an error at each read
            try {
                return new Reading(Optional.of(select(waitMillis)), Optional.empty());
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

    private Map<String, String> select(long waitMillis) throws SQLException {
        Map<String, String> notes = new HashMap<>();
        String sql = "select id::text, note from " + table.sql() + " where namespace = ?";
        Query.all(
                        connection,
                        Query.within(waitMillis, sql),
                        List.of(namespace),
                        row -> Map.entry(row.getString(1), row.getString(2)))
                .forEach(note -> notes.put(note.getKey(), note.getValue()));
        return notes;
    }

    /** Returns false if there is no table and this role may not create it, or if it may not write there. */
    public boolean keep(String id, String note) throws SQLException, RefusedException {
        TableAccess access = SideTables.NOTES.created(connection, ledger, lockMillis);
        if (!access.mayWrite()) {
            return false;
        }
        try {
            if (note.isEmpty()) {
                update("delete from " + table.sql() + OF_NOTE, namespace, id);
            } else {
                update(upsert(), namespace, id, note);
            }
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
        TableAccess access = SideTables.NOTES.created(connection, ledger, lockMillis);
        if (!access.exists()) {
            throw new RefusedException(LedgerProblems.noSideTable("NOTES_MISSING", access));
        }
        if (!access.mayWrite()) {
            throw new RefusedException(access.denied(TableAccess.WRITE));
        }
        try {
            if (note.isEmpty()) {
                return expected.isEmpty()
                        ? select(lockMillis).getOrDefault(id, "").isEmpty()
                        : update("delete from " + table.sql() + OF_NOTE + " and note = ?", namespace, id, expected);
            }
            return expected.isEmpty()
                    ? update(upsert() + " where known.note = ''", namespace, id, note)
                    : update(
                            "update " + table.sql() + " set note = ?" + OF_NOTE + " and note = ?",
                            note,
                            namespace,
                            id,
                            expected);
        } catch (SQLException e) {
            if (OVERTAKEN.equals(e.getSQLState())) {
                return false;
            }
            throw access.explain(connection, e, TableAccess.WRITE);
        }
    }

    private String upsert() {
        return "insert into " + table.sql() + " as known (namespace, id, note) values (?, ?::uuid, ?)"
                + " on conflict (namespace, id) do update set note = excluded.note";
    }

    private boolean update(String sql, Object... parameters) throws SQLException {
        return Query.durably(connection, lockMillis, sql, parameters) > 0;
    }
}

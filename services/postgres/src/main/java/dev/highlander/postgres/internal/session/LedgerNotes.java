package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The notes of a namespace, in a table beside its ledger that serves all namespaces. */
public final class LedgerNotes {
    private static final String WRITE = String.join(",", LedgerSchema.PRIVILEGES);

    private final Connection connection;
    private final LedgerTable ledger;
    private final LedgerTable table;
    private final String namespace;
    private final long lockMillis;

    /** {@code lockMillis} is how long a statement may wait for a lock. */
    public LedgerNotes(Connection connection, LedgerTable ledger, Namespace namespace, long lockMillis) {
        this.connection = connection;
        this.ledger = ledger;
        this.table = SideTables.NOTES.in(ledger.schema());
        this.namespace = Channels.hash(namespace);
        this.lockMillis = lockMillis;
    }

    /** All texts by their ids; none if there is no table, or this role may not read it. */
    public Map<String, String> read() throws SQLException {
        Map<String, String> notes = new HashMap<>();
        if (may("SELECT")) {
            String sql = "select id::text, note from " + table.sql() + " where namespace = ?";
            Query.all(
                            connection,
                            Query.within(lockMillis, sql),
                            List.of(namespace),
                            row -> Map.entry(row.getString(1), row.getString(2)))
                    .forEach(note -> notes.put(note.getKey(), note.getValue()));
        }
        return notes;
    }

    /** Returns false if there is no table and this role may not create it, or if it may not write there. */
    public boolean keep(String id, String note) throws SQLException {
        if (!may(WRITE)) {
            SideTables.complete(connection, ledger, lockMillis); // earlier versions create only the ledger
            if (!may(WRITE)) {
                return false;
            }
        }
        if (note.isEmpty()) {
            String sql = "delete from " + table.sql() + " where namespace = ? and id = ?::uuid";
            Query.update(connection, Query.within(lockMillis, sql), namespace, id);
        } else {
            String sql = "insert into " + table.sql() + " (namespace, id, note) values (?, ?::uuid, ?)"
                    + " on conflict (namespace, id) do update set note = excluded.note";
            Query.update(connection, Query.within(lockMillis, sql), namespace, id, note);
        }
        return true;
    }

    /** Checks privileges without causing an error, because the server would log the error. */
    private boolean may(String privileges) throws SQLException {
        String look = "select bool_and(has_table_privilege(to_regclass(?), p))::text from unnest(?::text[]) p";
        return "true".equals(Query.one(connection, look, table.sql(), "{" + privileges + "}"));
    }
}

package dev.highlander.postgres.internal.session;

import dev.highlander.internal.database.PostgresPrimary;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/**
 * Makes the commit of a query wait for the disk and the synchronous standbys. The server waits only if the transaction has written to its
 * log, and a logical message is the one write that needs no table and no privilege.
 *
 * <p>Some consumers of changes fail on such a message, or lose rows. So it is written after a savepoint and rolled back: logical decoding
 * then drops it, and the commit still waits. A {@code do} block could do the same without {@code begin}, but a role may lack PL/pgSQL.
 */
final class ForcedFlush {
    private static final String BEGIN = PostgresPrimary.ROUTE + "begin";
    private static final String EMIT = "select pg_catalog.pg_logical_emit_message(true, 'highlander', '')";

    private ForcedFlush() {}

    /** Returns {@code query} in a transaction whose commit waits. It takes one round trip, and only {@link #execute} may send it. */
    static String after(String query) {
        return transaction(query, EMIT);
    }

    /** Like {@link #after}, but the commit waits only if {@code query} has asked for the number of its transaction. */
    static String afterAnyToken(String query) {
        return transaction(query, EMIT + " where pg_catalog.pg_current_xact_id_if_assigned() is not null");
    }

    /**
     * Shows whether the server refuses one of the statements, and waits for nothing. This commits the earlier statements of {@code batch}.
     * The session must end if the batch fails. Other statements must follow, because no timeout runs between a commit and its Sync.
     */
    static void probe(Batch batch) {
        statements("select true" + Sql.AT_ONCE, EMIT).forEach(batch::add);
    }

    private static String transaction(String query, String emit) {
        return String.join(";", statements(query, emit));
    }

    /** Pgpool-II keeps the two queries on the primary. From 4.3 on, it sends the commands of the transaction to a replica too. */
    private static List<String> statements(String query, String emit) {
        return List.of(
                BEGIN,
                PostgresPrimary.ROUTE + query,
                PostgresPrimary.ROUTE + "savepoint highlander",
                PostgresPrimary.ROUTE + emit,
                PostgresPrimary.ROUTE + "rollback to savepoint highlander",
                PostgresPrimary.ROUTE + "commit");
    }

    /** Whether {@code sql} is a transaction of this class. */
    static boolean isTransaction(String sql) {
        return sql.startsWith(BEGIN);
    }

    /**
     * Sends a transaction of this class as simple queries, and returns the rows of its query. Otherwise a Sync would follow the commit,
     * and if that Sync were lost, no timeout would end the session.
     *
     * <p>After an error, the commit may succeed without waiting, so there are no rows. With a driver that can't send simple queries, the
     * server skips the commit instead. This method then rolls back, because the session may go on with its other keys.
     */
    static ResultSet execute(PreparedStatement statement) throws SQLException {
        try {
            Query.executeSimply(statement);
        } catch (SQLException e) {
            Problems.rethrowIfOfConnection(e);
            if (Query.isInTransaction(statement.getConnection())) {
                Query.run(statement.getConnection(), PostgresPrimary.ROUTE + "rollback");
            }
            throw e;
        }
        statement.getMoreResults(); // "begin" has no rows
        return statement.getResultSet();
    }
}

package dev.highlander.postgres;

import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.schema.LedgerSchema;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.LedgerAdmission;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.Sql;
import dev.highlander.postgres.internal.text.DatabaseEncoding;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the names of a namespace from the server's sessions and from the ledger. It asks no node. */
final class RosterReader {
    /** A locked ledger must not hold up a request to connected nodes. */
    private static final long LOCK_MILLIS = 500;

    private RosterReader() {}

    /** The roster has no stored names if the ledger is missing, locked, or not readable for this role. */
    static Roster read(Connection connection, Namespace namespace) throws SQLException {
        DatabaseEncoding text = DatabaseEncoding.of(connection);
        Set<String> nodes = new HashSet<>();
        Set<Key> keys = new HashSet<>();
        for (LedgerAdmission.Found ledger : LedgerAdmission.all(connection, namespace)) {
            for (Map.Entry<String, String> term : terms(connection, ledger.table())) {
                keys.add(Key.parse(text.read(term.getKey())));
                nodes.add(text.read(term.getValue()));
            }
        }
        return new Roster(names(Query.texts(connection, Sql.NODES, Channels.nodes(namespace)), nodes), nodes, keys);
    }

    static List<Duration> leases(Connection connection, Namespace namespace) throws SQLException {
        return Query.all(
                connection, Sql.LEASES, List.of(Channels.nodes(namespace)), row -> Duration.ofMillis(row.getLong(1)));
    }

    /** Each pair of a key and a node that has held it. */
    private static List<Map.Entry<String, String>> terms(Connection connection, LedgerTable ledger)
            throws SQLException {
        String sql = "select distinct key, node from " + ledger.sql() + " where objsubid <> 0";
        try {
            return Query.all(
                    connection,
                    Query.within(LOCK_MILLIS, sql),
                    List.of(),
                    row -> Map.entry(row.getString(1), row.getString(2)));
        } catch (SQLException e) {
            if (!LedgerSchema.NOT_ALLOWED.equals(e.getSQLState()) && !Problems.isLeftUndone(e)) {
                throw e;
            }
            return List.of();
        }
    }

    /**
     * Turns the names of sessions into those of their nodes. Only the ledger can complete a shortened name. If it does not, the
     * result is absent, because a caller would wait in vain for an answer under the shortened name.
     */
    private static Optional<List<String>> names(List<String> sessions, Set<String> stored) {
        List<String> names = new ArrayList<>();
        for (String session : sessions) {
            List<String> fitting = session.isEmpty() || DatabaseEncoding.mayBeShortened(session)
                    ? stored.stream()
                            .filter(node -> DatabaseEncoding.isSessionOf(session, node))
                            .toList()
                    : List.of(DatabaseEncoding.nodeOf(session));
            if (fitting.size() != 1) {
                return Optional.empty();
            }
            names.addAll(fitting);
        }
        return Optional.of(names.stream().sorted().toList());
    }
}

package dev.highlander.postgres.internal.job;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.session.Channels;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.RefusedException;
import dev.highlander.postgres.internal.session.SideTables;
import dev.highlander.postgres.internal.session.TableAccess;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rows of one namespace in the table {@code highlander_jobs}. Used by one thread. */
final class JobTable {
    private static final String OF_RECORD = " where namespace = ? and id = ?::uuid and record = ?";

    private final FoundTable found;
    private final String hash;
    private final long lockMillis;

    JobTable(Namespace namespace, FoundTable.User user, long lockMillis) {
        this.found = new FoundTable(SideTables.JOBS, namespace, user, lockMillis);
        this.hash = Channels.hash(namespace);
        this.lockMillis = lockMillis;
    }

    Optional<Problem> absence(Connection connection) throws SQLException, RefusedException {
        return found.absence(connection);
    }

    /** {@code ids} is null for all records. */
    Map<String, String> read(Connection connection, @Nullable Collection<String> ids)
            throws SQLException, RefusedException {
        List<String> parameters = ids == null ? List.of(hash) : List.of(hash, "{" + String.join(",", ids) + "}");
        return found.use(connection, TableAccess.READ, table -> {
            String sql = "select id::text, record from " + table + " where namespace = ?"
                    + (ids == null ? "" : " and id = any (?::uuid[])");
            Map<String, String> records = new HashMap<>();
            Query.all(
                            connection,
                            Query.within(lockMillis, sql),
                            parameters,
                            row -> Map.entry(row.getString(1), row.getString(2)))
                    .forEach(each -> records.put(each.getKey(), each.getValue()));
            return records;
        });
    }

    boolean replace(Connection connection, String id, String expected, String text)
            throws SQLException, RefusedException {
        if (expected.isEmpty() && text.isEmpty()) {
            return read(connection, List.of(id)).isEmpty();
        }
        return found.use(connection, TableAccess.WRITE, table -> {
            if (text.isEmpty()) {
                return write(connection, "delete from " + table + OF_RECORD, hash, id, expected);
            }
            if (expected.isEmpty()) {
                String insert = "insert into " + table + " (namespace, id, record) values (?, ?::uuid, ?)";
                return write(connection, insert + " on conflict (namespace, id) do nothing", hash, id, text);
            }
            return write(connection, "update " + table + " set record = ?" + OF_RECORD, text, hash, id, expected);
        });
    }

    private boolean write(Connection connection, String sql, Object... parameters) throws SQLException {
        return Query.durably(connection, lockMillis, sql, parameters) > 0;
    }
}

package dev.highlander.postgres.internal.session;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Notices nodes of {@code JdbcLocks} in the same database, whose keys are rows and not advisory locks. A key must not start here
 * while such a node visibly holds it. Used by the session's thread.
 */
final class JdbcNeighbours {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    /** The schemas with both tables. Views and policies are left out, because they would run foreign code in this session. */
    private static final String SCHEMAS =
            "select n.nspname from pg_class c join pg_namespace n on n.oid = c.relnamespace"
                    + " where c.relname in ('highlander_node', 'highlander_key') and c.relkind = 'r' and c.relpersistence <> 't'"
                    + " and not c.relrowsecurity and has_schema_privilege(n.oid, 'USAGE') and has_table_privilege(c.oid, 'SELECT')"
                    + " group by n.nspname having count(*) = 2";

    /** The condition, as SQL, that a {@link #look} would find no tables. */
    static final String NO_TABLES = "not exists (" + SCHEMAS + ")";

    /** A node, and one of the wanted keys if it holds any. */
    private record Row(
            String run,
            long beat,
            long leaseMillis,
            String node,
            @Nullable String keyId) {}

    private record Beat(long count, long seenAt) {}

    private final SessionSettings settings;
    private final Time time;
    private final Function<LockId, Key> keys;
    private final Map<LockId, Problem> held = new LinkedHashMap<>();
    private final Set<String> logged = new HashSet<>();
    private Map<String, Beat> beats = Map.of();
    private List<String> schemas = List.of();
    private long lookAt;

    JdbcNeighbours(SessionSettings settings, Time time, Function<LockId, Key> keys) {
        this.keys = keys;
        this.settings = settings;
        this.time = time;
    }

    boolean isLookDue() {
        return time.nanos() - lookAt >= 0;
    }

    /** Searches the tables for a new session. A {@link #look} is due afterwards, unless there are certainly none. */
    void findTables(Batch batch) {
        lookAt = time.nanos();
        batch.attempt(limited(SCHEMAS), List.of(), rows -> {
            if (!rows.next()) {
                sawNoTables();
            }
        });
    }

    void sawNoTables() {
        schemas = List.of();
        lookAt = time.nanos() + settings.lease().nanos();
    }

    boolean knowsTables() {
        return !schemas.isEmpty();
    }

    /** Finds the tables, and watches the beats in them. */
    void look(Connection connection) throws SQLException {
        lookAt = time.nanos() + settings.lease().nanos();
        try {
            schemas = Query.all(connection, limited(SCHEMAS), List.of(), row -> row.getString(1));
            living(connection, Set.of());
        } catch (SQLException e) {
            tolerate(e);
        }
    }

    /** Returns the locks among {@code locks} whose keys a living node holds in the tables. */
    Set<LockId> held(Connection connection, List<LockId> locks) throws SQLException {
        if (schemas.isEmpty()) {
            held.clear();
            return Set.of();
        }
        Map<String, List<LockId>> byId = locks.stream()
                .collect(Collectors.groupingBy(lock -> Sha256.of(keys.apply(lock), settings.namespace())));
        try {
            List<Row> rows = living(connection, byId.keySet());
            locks.forEach(held::remove);
            for (Row row : rows) {
                for (LockId lock : byId.getOrDefault(row.keyId, List.of())) {
                    Problem problem = Problems.heldInTables(keys.apply(lock), row.node);
                    held.put(lock, problem);
                    warnOnce(problem);
                }
            }
        } catch (SQLException e) {
            tolerate(e); // keep the result of the last successful query
        }
        return locks.stream().filter(held::containsKey).collect(Collectors.toSet());
    }

    /** Forgets the keys that are not wanted any more, and returns the number of those that still wait. */
    int keepOnly(Predicate<LockId> waits) {
        held.keySet().removeIf(waits.negate());
        return held.size();
    }

    Optional<Problem> problem() {
        return held.values().stream().findFirst();
    }

    /** Reads the nodes from the tables, except those whose heartbeat has not advanced for a settle of their own lease. */
    private List<Row> living(Connection connection, Set<String> keyIds) throws SQLException {
        if (schemas.isEmpty()) {
            return List.of();
        }
        String sql = schemas.stream()
                .map(LedgerTable::quoted)
                .map(schema -> "select n.run_id, n.beat, n.lease_ms, n.name, k.key_id from " + schema
                        + ".highlander_node n left join (select k.key_id, k.holder from wanted w join " + schema
                        + ".highlander_key k on k.key_id = w.id) k on k.holder = n.run_id")
                .collect(Collectors.joining(" union all ", "with wanted as (select unnest(?::text[]) as id) ", ""));
        long asked = time.nanos();
        List<Row> rows = Query.all(
                connection,
                limited(sql),
                List.of("{" + String.join(",", keyIds) + "}"),
                row -> new Row(row.getString(1), row.getLong(2), row.getLong(3), row.getString(4), row.getString(5)));
        Map<String, Beat> present = new HashMap<>();
        List<Row> living = new ArrayList<>();
        for (Row row : rows) {
            Beat beat = beats.get(row.run);
            if (beat != null && beat.count != row.beat) {
                warnOnce(Problems.besideTables(row.node));
            }
            if (beat == null || beat.count != row.beat) {
                beat = new Beat(row.beat, time.nanos());
            }
            present.put(row.run, beat);
            if (TimeUnit.NANOSECONDS.toMillis(asked - beat.seenAt) <= row.leaseMillis * 5 / 4) {
                living.add(row);
            }
        }
        beats = present;
        return List.copyOf(living);
    }

    private String limited(String sql) {
        return Query.within(settings.lockMillis() / 4, sql);
    }

    private void tolerate(SQLException e) throws SQLException {
        Problems.rethrowIfOfConnection(e);
        warnOnce(Problems.tablesUnreadable(e));
    }

    private void warnOnce(Problem problem) {
        if (logged.add(problem.code())) {
            LOG.log(System.Logger.Level.WARNING, "node " + settings.node().name() + ": " + problem);
        }
    }
}

package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.protocol.Beats;
import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.jdbc.internal.protocol.TableRules;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.jdbc.internal.sql.Tables.KeyRow;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.spi.Moment;
import dev.highlander.time.Time;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks for keys that are held elsewhere in the same database: in the tables of another schema, or by {@code PostgresLocks}.
 * This limits the damage of a wrong setup, and guarantees nothing: two nodes that take a key at the same moment both get it.
 * {@code JdbcNeighbours} in the Postgres module makes the opposite check.
 */
final class OtherAuthorities {
    /** Writes each advisory lock as {@link Key#parse} reads it. */
    private static final String ADVISORY_LOCKS = "select case objsubid"
            + " when 1 then '#' || (classid::bigint << 32 | objid::bigint)"
            + " else '#' || classid::int || ':' || objid::int end"
            + " from pg_locks where locktype = 'advisory' and granted"
            + " and database = (select oid from pg_database where datname = current_database())";

    private final Statements statements;
    private final Identity identity;
    private final Time time;
    private final Map<String, Beats> beatsBySchema = new HashMap<>();
    private Set<String> schemas = Set.of();
    private @Nullable Problem refusal;
    private long refusalEnds;

    OtherAuthorities(Statements statements, Identity identity, Time time) throws SQLException {
        this.statements = statements;
        this.identity = identity;
        this.time = time;
        findSchemas();
    }

    /** A node that names its schema has its own tables on purpose, so it checks no other schema. */
    private void findSchemas() throws SQLException {
        if (identity.schema() == null && statements.dialect().hasSchemas()) {
            schemas = statements.schemasWithTables();
        }
    }

    /** Returns the keys that are visibly held elsewhere. */
    Set<String> held(Set<String> keys, String ownLife) throws SQLException {
        Map<String, Problem> held = new TreeMap<>();
        findSchemas();
        if (schemas.size() > 1) {
            for (String schema : schemas) {
                try {
                    findInSchema(schema, keys, ownLife, held);
                } catch (SQLException e) {
                    if (Errors.meaningOf(e)
                            != Errors.Meaning.LOCKED) { // a lock in another schema must not stop this node
                        throw e;
                    }
                }
            }
        }
        if (statements.dialect() == Dialect.POSTGRES) {
            findInAdvisoryLocks(keys, held);
        }
        if (!held.isEmpty()) {
            refusal = held.values().iterator().next();
            refusalEnds = time.nanos() + 2 * identity.lease().nanos(); // the key is tried again once a lease
        }
        return held.keySet();
    }

    private void findInSchema(String schema, Set<String> keys, String ownLife, Map<String, Problem> held)
            throws SQLException {
        Statements there = statements.in(schema);
        List<KeyRow> rows = there.tryToQuery(TableSql.read(keys), KeyRow::read);
        List<NodeRow> nodes = there.tryToQuery(Sql.of(TableSql.POLL), Tables::nodeRow);
        if (nodes.stream().anyMatch(node -> node.life().equals(ownLife))) {
            return;
        }
        Moment now = Moment.now(time);
        Beats beats = beatsBySchema.computeIfAbsent(schema, _ -> new Beats(new TableRules(identity.lease())));
        beats.read(nodes, now, now);
        for (KeyRow row : rows) {
            if (row.life() != null && beats.isAlive(row.life(), now.at())) {
                held.put(row.key(), Problems.heldInSchema(row.name(), schema));
            }
        }
    }

    private void findInAdvisoryLocks(Set<String> keys, Map<String, Problem> held) throws SQLException {
        Set<Key> locks =
                new HashSet<>(statements.tryToQuery(Sql.of(ADVISORY_LOCKS), row -> Key.parse(row.getString(1))));
        if (locks.isEmpty()) {
            return;
        }
        for (KeyRow row : statements.query(TableSql.read(keys), KeyRow::read)) {
            Key key = Key.parse(row.name()).normal();
            if (locks.contains(key instanceof Key.Named named ? Key.number(named.hash(identity.namespace())) : key)) {
                held.put(row.key(), Problems.heldByAdvisoryLock(row.name()));
            }
        }
    }

    Optional<Problem> warning() {
        if (refusal != null && time.nanos() < refusalEnds) {
            return Optional.of(refusal);
        }
        return schemas.size() > 1 ? Optional.of(Problems.severalSets(schemas)) : Optional.empty();
    }
}

package dev.highlander.postgres.internal.job;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.postgres.internal.session.LedgerAdmission;
import dev.highlander.postgres.internal.session.LedgerSchema;
import dev.highlander.postgres.internal.session.LedgerTable;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.RefusedException;
import dev.highlander.postgres.internal.session.SessionSettings;
import dev.highlander.postgres.internal.session.SideTables;
import dev.highlander.postgres.internal.session.TableAccess;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code highlander_ticks}, in which nodes of 0.2.0 record their cron ticks. It has one row for each schedule, with the
 * token of the latest term. A node in an earlier term therefore can't begin a tick. Used by one thread.
 */
final class TickTable {
    private static final String ON_SEARCH_PATH = "select n.nspname from pg_class c join pg_namespace n"
            + " on n.oid = c.relnamespace where c.relname = 'highlander_ticks' and pg_table_is_visible(c.oid)";

    /** Leaves out the tables of strangers, whose triggers would run with this role's rights. */
    private static final String OF_KNOWN_OWNERS = "select n.nspname from pg_class c join pg_namespace n"
            + " on n.oid = c.relnamespace where c.relname = 'highlander_ticks' and c.relkind = 'r' and c.relpersistence = 'p'"
            + " and (pg_get_userbyid(c.relowner) in (current_user, ?::name)"
            + " or c.relowner in (select relowner from pg_class where relname = ? and relkind = 'r' and relpersistence = 'p'))"
            + " order by c.oid";

    private final SessionSettings settings;
    private final long lockMillis;
    private @Nullable LedgerTable found;

    private interface Use<T> {
        T of(String upsert) throws SQLException;
    }

    TickTable(SessionSettings settings, long lockMillis) {
        this.settings = settings;
        this.lockMillis = lockMillis;
    }

    /** A new row says that all ticks before {@code now} have begun, so a new schedule has missed nothing. */
    Optional<Instant> enter(Connection connection, Key key, String schedule, long token, Instant now)
            throws SQLException, RefusedException {
        Optional<List<Instant>> rows = use(
                connection,
                upsert -> Query.all(
                        connection,
                        Query.durable(lockMillis, upsert + " where known.token <= excluded.token returning tick"),
                        row(key, schedule, token, now),
                        row -> row.getObject(1, OffsetDateTime.class).toInstant()));
        if (rows.isPresent() && rows.get().isEmpty()) {
            throw new RefusedException(new Problem(
                    "TERM_OVER",
                    "Term " + token + " of " + key + " is over: " + found
                            + " has a row with a higher token, so another node seems to have taken the key over.",
                    "If no other node has held the key since this node took it, delete that row."));
        }
        return rows.map(one -> one.get(0));
    }

    /** Ignores a recorded tick that is more than an hour ahead of the server's clock: a wrong clock must not stop other nodes. */
    boolean begin(Connection connection, Key key, String schedule, long token, Instant tick)
            throws SQLException, RefusedException {
        String ifNew = ", tick = excluded.tick where known.token <= excluded.token"
                + " and (known.tick < excluded.tick or known.tick > clock_timestamp() + interval '1 hour')";
        Object[] row = row(key, schedule, token, tick).toArray();
        return use(connection, upsert -> Query.durably(connection, lockMillis, upsert + ifNew, row) > 0)
                .orElse(true);
    }

    private List<Object> row(Key key, String schedule, long token, Instant tick) {
        return List.of(
                settings.namespace().name(),
                key.toString(),
                schedule,
                tick.atOffset(ZoneOffset.UTC),
                token,
                settings.node().name());
    }

    /** Empty if there is no table that this role can use, and none that an old node has used. */
    private <T> Optional<T> use(Connection connection, Use<T> use) throws SQLException, RefusedException {
        return settings.pool().reach(connection, SideTables.TICKS, () -> findAndUse(connection, use));
    }

    private <T> Optional<T> findAndUse(Connection connection, Use<T> use) throws SQLException, RefusedException {
        for (boolean fresh = found == null; ; fresh = true) {
            if (fresh) {
                found = null;
                found = find(connection);
            }
            LedgerTable table = found;
            if (table == null) {
                return Optional.empty();
            }
            try {
                return Optional.of(
                        use.of(
                                "insert into " + table.sql()
                                        + " as known (namespace, key, schedule, tick, token, node) values (?, ?, ?, ?, ?, ?)"
                                        + " on conflict (namespace, key, schedule) do update set token = excluded.token, node = excluded.node"));
            } catch (SQLException e) {
                if (fresh || !(Problems.isOfMissingTable(e) || LedgerSchema.NOT_ALLOWED.equals(e.getSQLState()))) {
                    throw TableAccess.explain(connection, table, e, TableAccess.WRITE);
                }
            }
        }
    }

    /**
     * Looks where 0.2.0 does: in the ledger's named schema, or else on the search path. That version uses the application's pool,
     * which may have another search path. So a table in another schema comes first if only it has rows of this
     * namespace.
     */
    private @Nullable LedgerTable find(Connection connection) throws SQLException, RefusedException {
        String schema = settings.schema() != null ? settings.schema() : Query.one(connection, ON_SEARCH_PATH);
        List<TableAccess> usual = new ArrayList<>();
        if (schema != null) {
            usual.add(TableAccess.of(connection, SideTables.TICKS.in(schema)));
        }
        LedgerAdmission.Found ledger = LedgerAdmission.only(connection, settings.namespace());
        if (ledger != null) {
            usual.add(SideTables.TICKS.created(connection, ledger.table(), settings.pool(), lockMillis));
        }
        List<TableAccess> all = new ArrayList<>(usual);
        for (String other : Query.texts(
                connection, OF_KNOWN_OWNERS, settings.pool().role(), LedgerTable.nameOf(settings.namespace()))) {
            all.add(TableAccess.of(connection, SideTables.TICKS.in(other)));
        }
        for (TableAccess each : all) {
            if (each.hasRowsOf(connection, settings.namespace().name(), lockMillis, Query.Source.PRIMARY)) {
                return each.table();
            }
        }
        for (TableAccess each : usual) {
            if (each.mayWrite()) {
                return each.table();
            }
            if (each.exists() && !each.mayRead() && !each.isBlank(connection, lockMillis)) {
                throw new RefusedException(each.denied(TableAccess.WRITE));
            }
        }
        return null;
    }
}

package dev.highlander.spring.internal.scheduled;

import dev.highlander.Term;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.PostgresLedger;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Records ticks in a table beside the ledger, with one row for each cron schedule. The row holds the token of the latest term.
 * A node in an earlier term therefore can't begin a tick, even if it believes that it still holds the key.
 */
public final class TickTable implements Ticks {
    static final String COLUMNS = " (namespace text, key text, schedule text, tick timestamptz not null,"
            + " token bigint not null, node text not null, primary key (namespace, key, schedule))";

    private static final String NAME = "highlander_ticks";
    private static final String NOT_ALLOWED = "42501";

    private final Callable<Connection> connections;
    private final Namespace namespace;
    private final @Nullable String schema;
    /** Makes the server give up a wait for a lock after a lease. The limit ends with the transaction. */
    private final String limit;

    private @Nullable String found;

    private interface Work<T> {
        T on(Connection connection, String table) throws SQLException;
    }

    public TickTable(Callable<Connection> connections, Namespace namespace, @Nullable String schema, Lease lease) {
        this.connections = connections;
        this.namespace = namespace;
        this.schema = schema == null || schema.isBlank() ? null : schema;
        this.limit = "select pg_catalog.set_config('lock_timeout', '"
                + lease.length().toMillis() + "', true); ";
    }

    @Override
    public Optional<Instant> begunUntil(String schedule, Term term) throws Exception {
        return with((connection, table) -> {
            String sql = "insert into " + table + " as known (namespace, key, schedule, tick, token, node)"
                    + " values (?, ?, ?, ?, ?, ?) on conflict (namespace, key, schedule)"
                    + " do update set token = excluded.token, node = excluded.node where known.token <= excluded.token"
                    + " returning tick";
            try (PreparedStatement enter = connection.prepareStatement(limit + sql)) {
                enter.setString(1, namespace.name());
                enter.setString(2, term.key().toString());
                enter.setString(3, schedule);
                enter.setObject(4, at(Instant.now()));
                enter.setLong(5, term.token());
                enter.setString(6, term.node());
                try (ResultSet row = execute(enter).getResultSet()) {
                    if (!row.next()) {
                        throw new IllegalStateException("Term " + term.token() + " of " + term.key() + " is over: "
                                + table + " has a row of a later one.");
                    }
                    return Optional.of(row.getObject(1, OffsetDateTime.class).toInstant());
                }
            }
        });
    }

    /**
     * Also counts all ticks before now as begun, so that only one of several missed ticks runs. Ignores a recorded tick that is
     * more than an hour ahead of the server's clock: a wrong clock must not keep other instances from running.
     */
    @Override
    public boolean begin(String schedule, Term term, Instant tick) throws Exception {
        Instant now = Instant.now();
        return with((connection, table) -> {
            String sql = "update " + table + " set tick = ?, node = ? where namespace = ? and key = ? and schedule = ?"
                    + " and token = ? and (tick < ? or tick > clock_timestamp() + interval '1 hour')";
            try (PreparedStatement begin = connection.prepareStatement(limit + sql)) {
                begin.setObject(1, at(now.isAfter(tick) ? now : tick));
                begin.setString(2, term.node());
                begin.setString(3, namespace.name());
                begin.setString(4, term.key().toString());
                begin.setString(5, schedule);
                begin.setLong(6, term.token());
                begin.setObject(7, at(tick));
                boolean begun = execute(begin).getUpdateCount() == 1;
                if (!begun && isTrue(connection, "select row_security_active(?::text)", table)) {
                    throw new SQLException("Row-level security may hide the row in " + table + ".", NOT_ALLOWED);
                }
                return begun;
            }
        });
    }

    /** Executes the statement, and skips the result of {@link #limit}. */
    private static PreparedStatement execute(PreparedStatement statement) throws SQLException {
        statement.execute();
        statement.getMoreResults();
        return statement;
    }

    /**
     * Runs {@code work} with auto-commit. A node that was cut off before a separate commit would keep the row locked against
     * its successor.
     */
    private <T> T with(Work<T> work) throws Exception {
        try (Connection connection = connections.call()) {
            boolean before = connection.getAutoCommit();
            connection.setAutoCommit(true);
            try {
                return work.on(connection, table(connection));
            } finally {
                if (!before && !connection.isClosed()) {
                    connection.setAutoCommit(false);
                }
            }
        } catch (SQLException e) {
            if (!NOT_ALLOWED.equals(e.getSQLState())) {
                throw e;
            }
            throw new SQLException(
                    "The application's role may not use or create the table " + NAME
                            + ". Let an administrator execute what"
                            + " \"highlander schema --grant-to ROLE\" prints, with the same namespace and schema,"
                            + " and turn off row-level security for that table.",
                    NOT_ALLOWED,
                    e);
        }
    }

    /**
     * Finds or creates the table. The lock service creates it beside the ledger. A table on the search path takes precedence,
     * because earlier versions use that table.
     */
    private synchronized String table(Connection connection) throws SQLException {
        if (found == null) {
            String table = schema == null ? NAME : in(schema);
            if (!exists(connection, table)) {
                Optional<String> beside = PostgresLedger.locate(connection, namespace);
                if (beside.isPresent() && belongsIn(connection, beside.get())) {
                    table = in(beside.get());
                } else {
                    create(connection, table);
                }
            }
            found = table;
        }
        return found;
    }

    /** Creates the table as a last resort. The application's role may have rights that the role of its locks lacks. */
    private void create(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(limit + "create table " + table + COLUMNS);
        } catch (SQLException e) {
            if (!exists(connection, table)) { // another instance may have been faster
                throw e;
            }
        }
    }

    private boolean exists(Connection connection, String table) throws SQLException {
        return isTrue(connection, "select to_regclass(?) is not null", table);
    }

    /** A table with rows counts even if this role may not use it. A new one would forget which ticks have begun. */
    private boolean belongsIn(Connection connection, String schema) throws SQLException {
        return isTrue(
                connection,
                "select has_schema_privilege(n.oid, 'USAGE') and has_table_privilege(c.oid, 'UPDATE')"
                        + " or pg_relation_size(c.oid) > 0 from pg_class c"
                        + " join pg_namespace n on n.oid = c.relnamespace where n.nspname = ? and c.relname = '" + NAME
                        + "'",
                schema);
    }

    private boolean isTrue(Connection connection, String sql, String parameter) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(limit + sql)) {
            statement.setString(1, parameter);
            try (ResultSet row = execute(statement).getResultSet()) {
                return row.next() && row.getBoolean(1);
            }
        }
    }

    private static String in(String schema) {
        return "\"" + schema.replace("\"", "\"\"") + "\"." + NAME;
    }

    private static OffsetDateTime at(Instant instant) {
        return instant.atOffset(ZoneOffset.UTC);
    }
}

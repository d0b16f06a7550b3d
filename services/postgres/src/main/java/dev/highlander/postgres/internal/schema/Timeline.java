package dev.highlander.postgres.internal.schema;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The ways to read the timeline of a server's log. Each promotion raises the timeline. It forms the high bits of a token, and
 * shows which ledger rows a promotion may have lost. Hosted servers refuse some functions, so a session finds out once which
 * way it can use.
 */
public enum Timeline {
    /** Reads the timeline from the name of the present log file. */
    OF_LOG("('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int::bigint"),

    /**
     * Reads the timeline from the control file. Between a promotion and the next checkpoint, only
     * {@code min_recovery_end_timeline} has the new timeline. That field is read first, because the checkpoint clears it.
     */
    OF_CONTROL_FILE("(select greatest(r.ended, (select c.timeline_id from pg_control_checkpoint() c"
            + " where r.ended is not null))::bigint"
            + " from (select min_recovery_end_timeline as ended from pg_control_recovery() offset 0) r)"),

    /** The server does not show its timeline. Aurora behaves so, and its promotions keep the storage that holds the log. */
    UNKNOWN("1::bigint");

    /** The SQLSTATEs of refusals that all roles get: wrong state, not supported, and no such function. */
    private static final List<String> REFUSED = List.of("55000", "0A000", "42883");

    private final String sql;

    Timeline(String sql) {
        this.sql = sql;
    }

    /** Returns an SQL expression for the timeline. The server must not be in recovery. */
    public String sql() {
        return sql;
    }

    /**
     * Returns the first way that this session can use.
     *
     * @throws SQLException also if this role lacks the privilege to read the timeline, because its tokens would be lower than
     *     those of other nodes
     */
    public static Timeline of(Connection connection) throws SQLException {
        SQLException forbidden = null;
        for (Timeline each : List.of(OF_LOG, OF_CONTROL_FILE)) {
            try (Statement statement = connection.createStatement()) {
                statement.executeQuery("select " + each.sql).close();
                return each;
            } catch (SQLException e) {
                if (LedgerSchema.NOT_ALLOWED.equals(e.getSQLState())) {
                    forbidden = e;
                } else if (!REFUSED.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
            }
        }
        if (forbidden != null) {
            throw forbidden;
        }
        return UNKNOWN;
    }
}

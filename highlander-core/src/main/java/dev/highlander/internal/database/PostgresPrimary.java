package dev.highlander.internal.database;

import java.util.List;

/**
 * The SQL by which both lock services on Postgres keep their reads away from replicas. A replica that lags behind would show a reserved key
 * as free, or a tick that has begun as still due.
 */
public final class PostgresPrimary {
    /**
     * Keeps Pgpool-II from sending a query to a replica. By default it balances reads, and routes each statement of a round trip alone.
     * Versions before 4.3 know this comment. Later ones keep a query with any leading comment on the primary, unless they have {@code
     * allow_sql_comments=on}. Not even a blank may come before it.
     */
    public static final String ROUTE = "/*NO LOAD BALANCE*/ ";

    /**
     * Ends a query, and makes it fail on a replica with SQLSTATE 25006, as a write does. This protects against the proxies that ignore
     * {@link #ROUTE}. The server evaluates an offset even if the query has no rows.
     *
     * <p>The subquery keeps the planner from calling {@code txid_current}, which would use up a transaction number on the primary. The
     * offset is 0 if the replica is promoted between the two calls.
     */
    public static final String OR_FAIL =
            " offset (select case when pg_catalog.pg_is_in_recovery() then 0 * pg_catalog.txid_current() end)";

    /** The functions of {@link #OR_FAIL}. Everybody may execute them, unless an administrator has revoked that. */
    public static final List<String> FUNCTIONS = List.of("pg_is_in_recovery", "txid_current");

    /**
     * Returns a sentence if the server or the database is read-only by its setting, as some clouds arrange when the disk is full. The
     * setting of a role or a session does not count, because a monitor may well have it.
     */
    public static final String WRITE_REFUSAL =
            "select 'The database has default_transaction_read_only = on.' from pg_catalog.pg_settings"
                    + " where name = 'default_transaction_read_only' and setting = 'on'"
                    + " and source in ('configuration file', 'command line', 'global', 'database')";

    private PostgresPrimary() {}

    /** Returns {@code query} with both {@link #ROUTE} and {@link #OR_FAIL}. */
    public static String only(String query) {
        return ROUTE + query + OR_FAIL;
    }
}

package dev.highlander.internal.shared;

/** The query by which both lock services on Postgres find the sessions that may be executing a statement. */
public final class PostgresSessionQuery {
    /**
     * Returns the id and a description of each such session of this database. Postgres hides the state and the type of another role's
     * sessions, so those count too, apart from replication and from autovacuum, which has no role.
     *
     * <p>The query runs as the role that has logged in, because after {@code set role} even the sessions of that login are hidden.
     */
    public static final String BUSY_SESSIONS = "select key, value from json_each_text("
            + "case when set_config('role', 'none', true) is not null then (select json_object_agg(pid,"
            + " concat('session ', pid, ' of the role ', usename, case when state is null"
            + " then ' (its state is hidden, because ' || session_user || ' lacks pg_read_all_stats)'"
            + " when state = 'disabled' then ' (its state is unknown, because track_activities is off)' end))"
            + " from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()"
            + " and usesysid is not null and coalesce(backend_type = 'client backend', true)"
            + " and coalesce(state not like 'idle%', true) and pid not in (select pid from pg_stat_replication)) end)";

    private PostgresSessionQuery() {}
}

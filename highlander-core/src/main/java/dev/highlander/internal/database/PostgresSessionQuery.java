package dev.highlander.internal.database;

/** The queries by which both lock services on Postgres find what an earlier holder may have left on the server. */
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

    /**
     * Returns the components of each {@link SilentTransaction} of this database that has been silent for the given milliseconds. It runs as
     * the role that has logged in too, and leaves out sessions whose state is hidden from that role.
     *
     * <p>The silence counts from the start of the last statement, because that statement may have ended long after its client died.
     */
    public static final String SILENT_TRANSACTIONS = """
            select * from json_to_recordset(case when set_config('role', 'none', true) is not null then (
              with recursive blockers(pid) as (
                select unnest(pg_blocking_pids(pid)) from pg_stat_activity
                where datname = current_database() and usename = session_user and wait_event_type = 'Lock'
                union select unnest(pg_blocking_pids(pid)) from blockers)
              select json_agg(json_build_object(
                'pid', pid,
                'began', xact_start,
                'client', concat('the role ', usename, ' at ', coalesce(host(client_addr), 'a Unix socket')),
                'silence', floor(extract(epoch from now() - query_start) * 1000),
                'blocks', pid in (select pid from blockers)) order by pid)
              from pg_stat_activity
              where datname = current_database() and backend_xid is not null and xact_start is not null
                and wait_event_type = 'Client' and query_start <= now() - ? * interval '1 millisecond') end)
            as found(pid int, began text, client text, silence bigint, blocks boolean)""";

    private PostgresSessionQuery() {}
}

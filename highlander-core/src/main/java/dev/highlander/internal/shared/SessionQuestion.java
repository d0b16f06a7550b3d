package dev.highlander.internal.shared;

import java.time.Duration;

/**
 * Asks the database what has become of the session in which a run's call waits.
 *
 * @param pid the number that the Postgres driver has for that session, or {@link #NO_PID}
 * @param callAge how long the call has waited
 * @param ends whether to end the session too. It is over once a later answer is {@link Answer#GONE}
 */
public record SessionQuestion(int pid, Duration callAge, boolean ends) {
    public static final int NO_PID = 0;

    public enum Answer {
        /** The server has restarted, is another one, or no longer has the session. */
        GONE,
        WORKS,
        /** The session waits for its client. */
        SILENT,
        /** The role that has asked may not see the session, or may not end it. */
        FORBIDDEN,
        UNKNOWN
    }

    /**
     * Returns a query for Postgres, whose value names the {@link Answer}. It runs as the role that has logged in, because after {@code set
     * role} even the sessions of that login are hidden.
     *
     * <p>A session that is younger than the call has only the same number. A recent change of state counts as work, because a batch waits
     * for its client between its statements.
     *
     * <p>Send it alone, as a simple query. Pgpool-II takes the end of a session for a shutdown of the server, and begins a failover, unless
     * the first volatile function of such a query is {@code pg_terminate_backend} with a constant.
     *
     * @param askerPid the driver's number for the session that executes the query. A pooler invents such numbers, and then none is used
     */
    public String postgresQuery(int askerPid) {
        String judgement = "select case when " + (pid == NO_PID) + " or pg_backend_pid() <> " + askerPid
                + " or pg_is_in_recovery() then 'UNKNOWN'"
                + " when set_config('role', 'none', true) is not null then coalesce((select case"
                + " when backend_start is null then 'FORBIDDEN'"
                + " when backend_start > clock_timestamp() - interval '" + callAge.toMillis() + " ms' then 'UNKNOWN'"
                + " when state not like 'idle%' and wait_event_type is distinct from 'Client' then 'WORKS'"
                + " when state_change > clock_timestamp() - interval '2 s' then 'WORKS'"
                + " else 'SILENT' end from pg_stat_activity"
                + " where pid = " + pid + " and pid <> pg_backend_pid() and datname = current_database()), 'GONE') end";
        return ends
                ? "select case when answer not in ('WORKS', 'SILENT') then answer when pg_terminate_backend(" + pid
                        + ") then 'SILENT'" + " else 'GONE' end from (" + judgement + ") as judgement(answer)"
                : judgement;
    }
}

package dev.highlander.internal.database;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Asks the database about the session of one of the application's connections, or ends that session. */
public sealed interface SessionQuestion {
    int NO_PID = 0;

    enum Answer {
        /** The server has restarted, is another one, or no longer has the session. */
        GONE,
        WORKS,
        /** The session waits for its client, or has been told to end. */
        SILENT,
        /** The role that has asked may not see the session, or may not end it. */
        FORBIDDEN,
        UNKNOWN
    }

    /** A session on Postgres in which the question is asked. */
    interface Asker<E extends Exception> {
        String UNDEFINED_OBJECT = "42704";

        /** The driver's number for this session. A pooler invents such numbers, and then none is used. */
        int pid() throws E;

        /** Executes a query with one value, alone and if possible as a simple query. */
        String valueOf(String query) throws E;

        boolean sendsSimpleQueries() throws E;

        /** Whether {@code failure} has the SQLSTATE {@code state}. */
        boolean hasState(Exception failure, String state);

        /** Pgpool-II answers this query itself. Postgres fails on it, and with it an open transaction. */
        default boolean isBehindPgpool() throws E {
            try {
                valueOf("show pool_version");
                return true;
            } catch (Exception e) {
                if (hasState(e, UNDEFINED_OBJECT)) {
                    return false;
                }
                throw e;
            }
        }
    }

    /** The number that the Postgres driver has for the session, or {@link #NO_PID}. */
    int pid();

    /** The beginning of the connection's latest call. A younger session has only the same number. */
    Moment call();

    <E extends Exception> Answer askPostgres(Asker<E> asker) throws E;

    /**
     * Asks whether the answer to a waiting call can still come.
     *
     * @param hasServerChanged if so, the number may be a stranger's, so only a statement that began at the time of the call counts
     */
    record State(int pid, Moment call, boolean hasServerChanged) implements SessionQuestion {
        /** How far the beginning of a call and that of its statement on the server may be apart. */
        public static final Duration TOLERANCE = Duration.ofSeconds(1);

        public State(int pid, Moment call) {
            this(pid, call, false);
        }

        /**
         * A recent change of state counts as work, because a batch waits for its client between its statements. Behind Pgpool-II, a missing
         * number proves nothing, because Pgpool may have told the client that of its session on a replica.
         */
        @Override
        public <E extends Exception> Answer askPostgres(Asker<E> asker) throws E {
            int askerPid = asker.pid();
            String began = "(clock_timestamp() - interval '" + call.age().toMillis() + " ms')";
            String onNewServer = " when query_start is null or abs(extract(epoch from query_start - " + began + ")) > "
                    + TOLERANCE.toSeconds() + " then 'UNKNOWN' when wait_event = 'ClientWrite' then 'WORKS'";
            String cases = " when backend_start > " + began + " then 'UNKNOWN'"
                    + (hasServerChanged ? onNewServer : "")
                    + " when state not like 'idle%' and wait_event_type is distinct from 'Client' then 'WORKS'"
                    + " when state_change > clock_timestamp() - interval '2 s' then 'WORKS'";
            Answer answer = Answer.valueOf(asker.valueOf(judgement(pid, askerPid, cases)));
            return answer == Answer.GONE && asker.isBehindPgpool() ? Answer.UNKNOWN : answer;
        }
    }

    /**
     * Ends the session of a connection that nobody can use any more. The session is over once a later answer is {@link Answer#GONE}.
     *
     * @param link the fence's lock on the connection's session, if it has one. Without that lock, the number is a stranger's
     * @param borrow when the work got the connection. The caller must know that the server is the same since then. A pool can still have
     *     kept the connection from a former server, so a session that has been busy since before this moment is a stranger's
     * @param abort a statement that began after this moment may be a stranger's, because Pgpool-II gives its sessions to other clients
     * @param needsSimpleQuery whether to leave the session alone rather than risk a failover of Pgpool-II
     */
    record End(int pid, OptionalLong link, Moment call, Moment borrow, Moment abort, boolean needsSimpleQuery)
            implements SessionQuestion {
        /**
         * Reads the server's clock first, because a network cut can delay the second query for minutes, and an age in it would then be wrong.
         *
         * <p>Pgpool-II takes the end of a session for a shutdown of the server, and begins a failover, unless the first volatile function
         * of a simple query is {@code pg_terminate_backend} with a constant.
         */
        @Override
        public <E extends Exception> Answer askPostgres(Asker<E> asker) throws E {
            int askerPid = asker.pid();
            long callAge = TimeUnit.MICROSECONDS.convert(call.age());
            long now = Long.parseLong(asker.valueOf("select case when " + distrustsNumber(pid, askerPid)
                    + " then 0 else " + micros("clock_timestamp()") + " end"));
            long abortAge = TimeUnit.MICROSECONDS.convert(abort.age());
            long borrowAge = TimeUnit.MICROSECONDS.convert(borrow.age().plus(State.TOLERANCE));
            if (now == 0 || (needsSimpleQuery && !asker.sendsSimpleQueries())) {
                return Answer.UNKNOWN;
            }
            String strangers =
                    " when " + micros("backend_start") + " > " + (now - callAge) + " or state = 'disabled' or "
                            + micros("query_start") + " > " + (now - abortAge) + " or state <> 'idle' and "
                            + micros("least(xact_start, query_start)") + " < " + (now - borrowAge) + " then 'UNKNOWN'";
            return Answer.valueOf(
                    asker.valueOf("select case when answer <> 'SILENT' then answer when pg_terminate_backend(" + pid
                            + ") then 'SILENT' else 'GONE' end from ("
                            + judgement(pid, askerPid, lacksLink() + strangers)
                            + ") as judgement(answer)"));
        }

        private String lacksLink() {
            return link.isEmpty()
                    ? ""
                    : " when not exists (select from pg_catalog.pg_locks where pid = " + pid
                            + " and locktype = 'advisory' and objsubid = 1 and (classid::int8 << 32 | objid::int8) = "
                            + link.getAsLong() + ") then 'GONE'";
        }

        private static String micros(String timestamp) {
            return "(extract(epoch from " + timestamp + ") * 1000000)::bigint";
        }
    }

    /** The query runs as the role that has logged in, because after {@code set role} even the sessions of that login are hidden. */
    private static String judgement(int pid, int askerPid, String cases) {
        return "select case when " + distrustsNumber(pid, askerPid) + " then 'UNKNOWN'"
                + " when set_config('role', 'none', true) is not null then coalesce((select case"
                + " when backend_start is null then 'FORBIDDEN'" + cases + " else 'SILENT' end from pg_stat_activity"
                + " where pid = " + pid + " and pid <> pg_backend_pid() and datname = current_database()), 'GONE') end";
    }

    private static String distrustsNumber(int pid, int askerPid) {
        return (pid == NO_PID) + " or pg_backend_pid() <> " + askerPid + " or pg_is_in_recovery()";
    }
}

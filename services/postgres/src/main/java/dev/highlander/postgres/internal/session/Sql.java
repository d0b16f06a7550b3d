package dev.highlander.postgres.internal.session;

import dev.highlander.postgres.internal.schema.Timeline;

/**
 * The statements of a session. Locks are passed as three arrays of the same length ({@code classid}, {@code objid},
 * {@code objsubid}). Results refer to a lock by its 1-based index in those arrays.
 */
public final class Sql {
    private Sql() {}

    static final String LOCKS = "unnest(?::int[], ?::int[], ?::int[]) with ordinality as k(a, b, s, i)";
    private static final String NUMBER = "(k.a::bigint << 32) | (k.b::bigint & 4294967295)";
    static final String NAME =
            "lpad(to_hex(k.a), 8, '0') || lpad(to_hex(k.b), 8, '0') || case k.s when 2 then 'p' else '' end";
    /**
     * Matches this session's advisory locks. It needs no filter on the database, because they are all in the session's own.
     * Looking the database up would take an entry in the server's lock table, and a full table must not fail a check.
     */
    private static final String OURS = "l.locktype = 'advisory' and l.pid = pg_backend_pid() and l.granted";

    /**
     * The condition that {@code pg_locks} shows the lock for this session. To evaluate it, the server reads the locks of all
     * sessions.
     */
    private static final String SHOWN = " where ((k.a::oid, k.b::oid, k.s) in (select l.classid, l.objid, l.objsubid"
            + " from pg_locks l where " + OURS + " and l.mode = 'ExclusiveLock')) is true";

    /**
     * Rule 4: a statement acts on a lock only if this session holds it.
     *
     * <p>Reading {@code pg_locks} would get slower with each lock on the server. So the statement also takes the lock at
     * transaction level, which succeeds if this session holds the lock or the lock is free. It then releases the
     * session-level lock, which succeeds only if this session held it, and takes it again. The lock is never free in between,
     * because the transaction holds it.
     */
    static final String HELD = " where case k.s when 1 then " + held(NUMBER) + " else " + held("k.a, k.b") + " end";

    /**
     * Rule 3: like {@link #HELD}, but without taking the session-level lock again. So the lock is free when the transaction
     * has ended. By then, the server has queued the messages of the transaction.
     */
    static final String GIVEN_BACK =
            " where case k.s when 1 then " + givenBack(NUMBER) + " else " + givenBack("k.a, k.b") + " end";

    private static String held(String lock) {
        return "case when " + givenBack(lock) + " then pg_try_advisory_lock(" + lock + ") else false end";
    }

    private static String givenBack(String lock) {
        return "case when pg_try_advisory_xact_lock(" + lock + ") then pg_advisory_unlock(" + lock + ") else false end";
    }

    /**
     * A column that turns off synchronous commit, for each statement that sends a notification. While such a transaction
     * commits, it holds a server-wide lock that blocks all other notifications. So the commit must not wait for a disk or a
     * standby, even if the transaction has written something, as merely reading a table can. Data that must be durable is
     * written by an earlier statement.
     */
    public static final String AT_ONCE = ", (select set_config('synchronous_commit', 'off', true))";

    /**
     * Tries locks in their order, until it has as many as the last parameter allows. Returns a row for each lock that it
     * gets, or one row with a null index. Only one {@code mark} is sent, because the server drops duplicate notifications of
     * a transaction.
     *
     * <p>Do not sort before the limit: the server would then take locks that no row reports.
     */
    public static final String TRY = "select got.i, got.i is not null, pg_is_in_recovery(),"
            + " (select current_setting('synchronous_standby_names') = '')" + AT_ONCE
            + " from (select) one left join (select k.i from " + LOCKS
            + " where case when pg_is_in_recovery() then false when case k.s when 1 then"
            + " pg_try_advisory_lock(" + NUMBER + ") else pg_try_advisory_lock(k.a, k.b) end"
            + " then pg_notify(?, 'mark ' || ?) is not null else false end limit ?) got on true";

    /** Reads the size of the server's lock table, for each session and in all, and the number of this database. */
    static final String PLACES = "select s.each, s.each * (current_setting('max_connections')::bigint"
            + " + current_setting('max_prepared_transactions')::bigint),"
            + " (select oid::bigint from pg_database where datname = current_database())"
            + " from (select current_setting('max_locks_per_transaction')::bigint as each) s";

    private static final String TAKEN_PLACES = "count(*) filter (where not l.fastpath)";

    static final String TAKEN = "select " + TAKEN_PLACES + " from pg_locks l";

    /** After a failed statement, gives back those of its locks that this session still holds. */
    static final String UNDO = "select k.i, case k.s when 1 then pg_advisory_unlock(" + NUMBER
            + ") else pg_advisory_unlock(k.a, k.b) end from " + LOCKS + SHOWN;

    /**
     * Makes the token of each term from the timeline of the server's log and the transaction number, so tokens also grow
     * across promotions. After a crash, the server could reuse the number of a transaction that wrote nothing. So the
     * statement forces a flush and a wait for the synchronous standbys. If the session holds none of the locks, the statement
     * makes no token and does not wait.
     */
    static String begin(Timeline timeline) {
        return ForcedFlush.afterAnyToken(
                "with held as materialized (select k.* from " + LOCKS + HELD + ") select k.i, t.token from held k, ("
                        + selectToken(timeline) + " where exists (select from held) offset 0) t");
    }

    /** Makes a token like {@link #begin} does, but without a lock, for a later term. */
    static String token(Timeline timeline) {
        return ForcedFlush.after(selectToken(timeline));
    }

    private static String selectToken(Timeline timeline) {
        return "select ((" + timeline.sql() + " - 1) << 44) | pg_current_xact_id()::text::bigint as token";
    }

    public static final String RUN = "select k.i, pg_notify(?, 'run ' || " + NAME
            + " || ' ' || k.t || ' ' || ?) is not null"
            + AT_ONCE + " from unnest(?::int[], ?::int[], ?::int[], ?::bigint[]) with ordinality as k(a, b, s, t, i)"
            + HELD;

    /**
     * Ends an earlier session of this node if it still has one of the locks. The number of a backend is not enough, because a pooler
     * may have given that backend to another client. The statement has the form that {@link Query#terminating} needs.
     */
    static String endFormer(int backend) {
        return "select pg_terminate_backend(" + backend + ") from pg_stat_activity a where " + asLogIn("true")
                + " and a.pid = " + backend + " and a.pid <> pg_backend_pid() and a.datname = current_database()"
                + " and a.application_name = current_setting('application_name')"
                + " and a.pid in (select l.pid from pg_locks l where l.locktype = 'advisory' and l.granted"
                + " and (l.classid, l.objid, l.objsubid) in (select k.a::oid, k.b::oid, k.s from " + LOCKS + "))";
    }

    /**
     * Evaluates {@code expression} as the role that has logged in. After {@code alter role app set role = owner}, the current role
     * may neither end the other sessions of {@code app} nor see what they wait for. The change ends with the transaction.
     */
    public static String asLogIn(String expression) {
        return "case when set_config('role', 'none', true) is not null then " + expression + " end";
    }

    static final String ASK = "select true, pg_notify(?, 'ask')" + AT_ONCE;

    static final String SAY_CLEAN = "pg_notify(?, 'clean ' || " + NAME + " || ' ' || k.t) is not null";
    static final String SAY_FREE = "pg_notify(?, 'free ' || " + NAME + ")" + AT_ONCE;

    public static final String CLEAN = "select k.i, " + SAY_CLEAN + ", " + SAY_FREE + " from"
            + " unnest(?::int[], ?::int[], ?::int[], ?::bigint[]) with ordinality as k(a, b, s, t, i)" + GIVEN_BACK;

    public static final String UNLOCK = "select k.i, case k.s when 1 then pg_advisory_unlock(" + NUMBER
            + ") else pg_advisory_unlock(k.a, k.b) end, " + SAY_FREE + " from " + LOCKS;

    static final String TAKE_SPARES =
            "select pg_try_advisory_lock_shared(?::bigint) and pg_try_advisory_lock_shared(?::bigint)";
    static final String GIVE_SPARES_BACK =
            "select pg_advisory_unlock_shared(?::bigint), pg_advisory_unlock_shared(?::bigint)";

    /** Matches the spare locks of {@link NotifyCapacity}. No other lock of a session is shared and has a single number. */
    private static final String SPARE = "l.mode = 'ShareLock' and l.objsubid = 1";

    /**
     * The columns of a check: whether the server is a primary and the {@code Digest} matches, whether the session is
     * read-only, and how full the lock table is. The server reads the locks of all sessions anyway, so the digest and the
     * count cost little.
     */
    private static final String CHECKS = "select not pg_is_in_recovery() and coalesce(sum(hashint8extended("
            + "l.objid::bigint, (l.classid::bigint << 2) | l.objsubid::bigint) >> 24) filter (where " + OURS
            + " and not (" + SPARE + ")), 0) = ?::bigint, current_setting('transaction_read_only')::bool, "
            + TAKEN_PLACES;

    /**
     * The columns that show whether there is room for announced checks: the nodes of the namespace, and the queue. In a simple query, old
     * drivers write a negative number without brackets, so its sign would apply after the cast.
     */
    private static final String ROOM =
            ", count(*) filter (where l.locktype = 'advisory' and l.database = ?::bigint::oid"
                    + " and l.mode = 'ShareLock' and l.classid = (?)::int::oid and l.objsubid = 2) as nodes,"
                    + " pg_notification_queue_usage() as queue";

    /**
     * Rule 10: makes a check send a message. The server queues it when the check commits. That is before the session can lose
     * the locks that the check has seen, so the next holder hears it before its own mark.
     */
    static final String SAYING = ", pg_notify(?, ?)" + AT_ONCE;

    public static final String BEAT = beat("", "");

    /** A check with the columns of a {@code ledger}, and with an {@code effect}. Either may be empty. */
    static String beat(String ledger, String effect) {
        return CHECKS + ledger + ROOM + effect + " from pg_locks l";
    }

    // Admission.

    static final String IDENTITY = "select pg_backend_pid(), current_setting('server_version_num')::int,"
            + " current_setting('server_version'), pg_is_in_recovery(), current_setting('transaction_read_only')::bool,"
            + " (select count(*) from pg_locks l where " + OURS + "), current_setting('synchronous_standby_names')";

    /**
     * No idle timeout runs while the server has received only a part of a request. From Postgres 17 on, the timeout for
     * transactions ends such a session. Between its statements, a {@link ForcedFlush} is idle in its transaction. The
     * names are qualified, because this may run before the search path is set.
     */
    static final String LIMIT_SILENCE = "select pg_catalog.set_config(name, ?, false) from pg_catalog.pg_settings"
            + " where name operator(pg_catalog.=)"
            + " any ('{idle_session_timeout, idle_in_transaction_session_timeout, transaction_timeout}')";

    static final String IF_BACKEND_IS = " and pg_catalog.pg_backend_pid() operator(pg_catalog.=) ?";

    /** Keeps functions and views of other schemas from hiding those of the server. */
    static final String CATALOG_FIRST =
            "select pg_catalog.set_config('search_path', pg_catalog.concat_ws(', ', 'pg_catalog',"
                    + " nullif(pg_catalog.current_setting('search_path'), '')), false)";

    static final String PATH_NAMES_CATALOG =
            "select 1 where pg_catalog.current_setting('search_path') operator(pg_catalog.~*) 'pg_catalog'";

    static final String SET = "select set_config(?, ?, false)";
    static final String READ_SETTING = "select setting from pg_settings where name = ?";

    static final String TAKE_SHARED_LOCK = "select pg_catalog.pg_try_advisory_lock_shared(?, ?)";
    static final String GIVE_SHARED_LOCK_BACK = "select pg_catalog.pg_advisory_unlock_shared(?, ?)";

    /** Finds out whether a backend still has a lock. This runs before the search path is set. */
    static final String KEEPS =
            "select 1 from pg_catalog.pg_locks l where (l.locktype, l.pid, l.classid, l.objid, l.objsubid)"
                    + " operator(pg_catalog.=) ('advisory', ?, ?::int::pg_catalog.oid, ?::int::pg_catalog.oid, 2)";

    static final String SHOWN_LEASE_LOCK = "select count(*) from pg_locks l where " + OURS
            + " and l.mode = 'ShareLock' and l.classid = ?::int::oid and l.objid = ?::int::oid and l.objsubid = 2";

    /** Finds a node with another lease. A node of the other kind, with or without a ledger, comes first. */
    static final String OTHER_LEASE =
            "select l.objid::bigint::bit(32)::int from pg_locks l where l.locktype = 'advisory' and l.granted"
                    + " and l.database = (select oid from pg_database where datname = current_database())"
                    + " and l.mode = 'ShareLock' and l.classid = ?::int::oid and l.objid <> ?::int::oid and l.objsubid = 2"
                    + " order by (l.objid::bigint::bit(32)::int < 0) = (? < 0), abs(l.objid::bigint::bit(32)::int::bigint) desc limit 1";

    /** The leases of all connected nodes, in milliseconds. */
    public static final String LEASES = "select distinct abs(l.objid::bigint::bit(32)::int::bigint) from pg_locks l"
            + " where l.locktype = 'advisory' and l.granted"
            + " and l.database = (select oid from pg_database where datname = current_database())"
            + " and l.mode = 'ShareLock' and l.classid = ?::int::oid and l.objsubid = 2";

    /**
     * The schemas with a relation of that name, in the order of the search path, and whether it is a plain table that survives
     * a crash.
     */
    static final String LEDGERS = "select n.nspname, c.relkind = 'r' and c.relpersistence = 'p' from pg_class c"
            + " join pg_namespace n on n.oid = c.relnamespace where c.relname = ? and c.relkind in ('r', 'p', 'v', 'm', 'f')"
            + " and c.relpersistence <> 't' order by array_position(current_schemas(false), n.nspname), n.nspname";

    /** The first schema of the search path in which this role may create tables. */
    public static final String FIRST_SCHEMA = "select s from unnest(current_schemas(false)) with ordinality as x(s, i)"
            + " where s <> 'pg_catalog' and has_schema_privilege(s, 'CREATE') order by i limit 1";

    // Holders of keys.

    static final String HOLDER = "select a.application_name, host(a.client_addr), l.pid from pg_locks l"
            + " left join pg_stat_activity a on a.pid = l.pid where l.locktype = 'advisory' and l.granted"
            + " and l.database = (select oid from pg_database where datname = current_database())"
            + " and l.mode = 'ExclusiveLock' and l.classid = ?::int::oid and l.objid = ?::int::oid and l.objsubid = ?";

    static final String ROLE = "select usename from pg_stat_activity where pid = ?";

    public static final String ANSWER = "select pg_notify(?, m)" + AT_ONCE + " from unnest(?::text[]) m";

    /** The names of the sessions that share a lease lock. */
    public static final String NODES = "select coalesce(a.application_name, '') from pg_locks l"
            + " join pg_stat_activity a on a.pid = l.pid where l.locktype = 'advisory' and l.granted"
            + " and l.database = (select oid from pg_database where datname = current_database())"
            + " and l.mode = 'ShareLock' and l.classid = ?::int::oid and l.objsubid = 2";

    public static final String NODES_AND_LOCKS =
            "select l.pid, a.application_name, host(a.client_addr), l.classid::bigint,"
                    + " l.objid::bigint, l.objsubid, l.mode = 'ExclusiveLock' from pg_locks l"
                    + " left join pg_stat_activity a on a.pid = l.pid where l.locktype = 'advisory' and l.granted"
                    + " and l.database = (select oid from pg_database where datname = current_database())"
                    + " and (l.mode = 'ExclusiveLock' or l.classid = ?::int::oid) and exists (select from pg_locks n"
                    + " where n.locktype = 'advisory' and n.granted and n.pid = l.pid and n.database = l.database"
                    + " and n.mode = 'ShareLock' and n.classid = ?::int::oid and n.objsubid = 2)";
}

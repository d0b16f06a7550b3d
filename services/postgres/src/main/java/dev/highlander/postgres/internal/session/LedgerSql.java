package dev.highlander.postgres.internal.session;

import dev.highlander.postgres.internal.schema.LedgerSchema;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.schema.Timeline;
import dev.highlander.postgres.internal.session.LedgerAdmission.LedgerAccess;
import java.util.stream.Collectors;

/**
 * The statements of a session that keeps a ledger, in place of those of {@link Sql}.
 *
 * <p>They are planned once, perhaps on an empty table, so they leave the planner no choice. They find rows by the index on
 * lock and token, one lock at a time, and change them there. So the cost of a lock does not grow with the table.
 *
 * @param read reads the last term of each lock
 * @param begin writes a row with a token for each term, and marks an earlier term without an end as lost. It deletes up to
 *     twenty rows of the lock beyond its newest hundred, and up to a hundred rows of any lock that ended long ago
 * @param clean writes the end of each term that has none yet, sends {@code clean} and {@code free}, and gives the lock back.
 *     A crash or a promotion may lose the written end, and then the next holder settles
 * @param enter records a new history of the server: where its tokens begin, and that the namespace is not open in it
 * @param recognize writes the table's OID into the column {@code key} of the namespace's row. A different OID there means
 *     that the table was restored from a dump. The statement then marks the namespace as not open, and records the token up
 *     to which rows prove nothing
 * @param open writes that the namespace is open
 * @param history the latest terms
 * @param terms the last terms of some locks
 * @param lastOfAll the last term of every lock
 */
public record LedgerSql(
        String read,
        String begin,
        String clean,
        String enter,
        String recognize,
        String open,
        String history,
        String terms,
        String lastOfAll) {
    /** The number of terms kept for each lock. Older terms are deleted a little later. */
    static final int TERMS_KEPT = 100;

    private static final int FORGET_EVERY = 20;

    /** Terms that ended longer ago are deleted. A key without terms counts as never used. */
    static final String KEPT_FOR = "30 days";

    private static final String SAME_LOCK = "o.classid = k.a and o.objid = k.b and o.objsubid = k.s";

    /**
     * The first part of a token, which grows with each promotion and each move to another server. A server that was made from
     * a dump or by an upgrade has another system identifier, and restarts its timeline and transaction numbers. Adding 64
     * allows for up to 63 promotions of the earlier server that the copy has missed.
     */
    private static final String EPOCH = "case when n.system_id is null then t.timeline - 1"
            + " when n.system_id = ? then (n.token >> 44) + greatest(t.timeline - n.timeline, 1)"
            + " else (n.token >> 44) + t.timeline + 64 end";

    /** Only the statements of nodes use {@code timeline}. {@link #history} and {@link #terms} do not. */
    public static LedgerSql of(LedgerTable table, Timeline timeline) {
        String ledger = table.sql();
        String last = "(select o.ctid as place, o.* from " + ledger + " o where " + SAME_LOCK
                + " order by o.token desc limit 1)";
        return new LedgerSql(
                read(ledger, last, timeline.sql()),
                begin(ledger, last, timeline.sql()),
                clean(ledger),
                enter(ledger, timeline.sql()),
                recognize(ledger),
                open(ledger, timeline.sql()),
                history(ledger),
                terms(last),
                "select " + TERM_COLUMNS + " from (select distinct classid, objid, objsubid from " + ledger
                        + " where objsubid <> 0) k(a, b, s) cross join lateral " + last + " o");
    }

    private static String read(String ledger, String last, String timeline) {
        return "with present as materialized (select case when pg_is_in_recovery() then 0 else " + timeline
                + " end as timeline) select present.timeline, n.system_id, n.timeline, n.lease_millis,"
                + " n.started is not null, r.i, case when r.token <= n.term then 'lost' else r.how end,"
                + " r.lease_millis, r.system_id, r.timeline, n.tableoid, r.token from present"
                + " left join " + ledger + " n on n.objsubid = 0 left join (select k.i, o.* from " + Sql.LOCKS
                + " cross join lateral " + last + " o) r on true";
    }

    private static String begin(String ledger, String last, String timeline) {
        return "with held as materialized (select k.* from"
                + " unnest(?::int[], ?::int[], ?::int[], ?::text[]) with ordinality as k(a, b, s, key, i)" + Sql.HELD
                + "),"
                + " history as materialized (select t.timeline, n.token | t.transaction as token"
                + " from (select " + timeline + " as timeline, pg_current_xact_id()::text::bigint as transaction"
                + " offset 0) t, " + ledger + " n where n.objsubid = 0 and n.system_id = ?"
                + " and n.timeline = t.timeline),"
                + " before as materialized (select k.*, o.place, o.token, o.term, o.how from held k"
                + " left join lateral " + last + " o on true),"
                + " lost as (update " + ledger + " l set ended = clock_timestamp(), how = 'lost' from before b"
                + " where l.ctid = b.place and l.how is null),"
                + " forgotten as (delete from " + ledger + " l using (select o.place from before k cross join lateral"
                + " (select o.ctid as place from " + ledger + " o where " + SAME_LOCK
                + " and o.token <= (select q.token"
                + " from " + ledger + " q where q.classid = k.a and q.objid = k.b and q.objsubid = k.s"
                + " order by q.token desc offset " + (TERMS_KEPT - 1) + " limit 1)) o where k.term % " + FORGET_EVERY
                + " = 0) f where l.ctid = f.place),"
                + " old as (delete from " + ledger
                + " l where exists (select from held) and l.ctid = any(array(select o.ctid from " + ledger
                + " o where o.ended < now() - interval '" + KEPT_FOR + "' order by o.ended limit 100"
                + " for update skip locked))),"
                + " written as (insert into " + ledger
                + " (classid, objid, objsubid, token, term, key, node, run, address,"
                + " lease_millis, system_id, timeline, started)"
                + " select b.a, b.b, b.s, greatest(h.token, b.token + 1), coalesce(b.term, 0) + 1, b.key, ?, ?::uuid,"
                + " host(inet_client_addr()), ?, ?, h.timeline, clock_timestamp() from before b, history h"
                + " returning classid, objid, objsubid, token)"
                + " select k.i, w.token from held k join written w on w.classid = k.a and w.objid = k.b and w.objsubid = k.s";
    }

    private static String clean(String ledger) {
        return "with held as materialized (select k.* from"
                + " unnest(?::int[], ?::int[], ?::int[], ?::bigint[], ?::text[]) with ordinality as k(a, b, s, t, reason, i)"
                + Sql.GIVEN_BACK + ") update " + ledger
                + " l set ended = clock_timestamp(), how = 'clean', reason = k.reason"
                + " from (select k.*, o.place from held k cross join lateral (select o.ctid as place from " + ledger
                + " o where " + SAME_LOCK + " and o.token = k.t and o.how is null limit 1) o) k"
                + " where l.ctid = k.place and l.how is null"
                + " returning k.i, " + Sql.SAY_CLEAN + ", " + Sql.SAY_FREE;
    }

    private static String enter(String ledger, String timeline) {
        return "update " + ledger + " n set system_id = ?, timeline = t.timeline, token = (" + EPOCH + ") << 44,"
                + " started = null from (select " + timeline + " as timeline) t where n.objsubid = 0"
                + " and (n.system_id, n.timeline) is distinct from (?, t.timeline)";
    }

    private static String recognize(String ledger) {
        return "update " + ledger + " n set key = n.tableoid::text,"
                + " term = case when n.key is not null then n.token | pg_current_xact_id()::text::bigint end,"
                + " started = case when n.key is null then n.started end"
                + " where n.objsubid = 0 and n.key is distinct from n.tableoid::text";
    }

    /**
     * Two columns for each check, which neither read nor lock the table. The first says whether this role may keep the ledger,
     * and is null if the table is gone. The second says whether another session's lock blocks writes to the table.
     */
    static String check(LedgerAccess access) {
        String table = access.oid() + "::oid";
        String role = access.role() == PoolRights.LOGIN ? "" : access.role() + "::oid, ";
        String may = LedgerSchema.PRIVILEGES.stream()
                .map(privilege -> " and has_table_privilege(" + role + table + ", '" + privilege + "')")
                .collect(Collectors.joining());
        return ", case when has_table_privilege(" + table + ", 'SELECT') is not null"
                + " then has_schema_privilege(" + role + "?, 'USAGE')" + may + " end, bool_or(l.relation = " + table
                + " and l.database = " + access.database() + "::oid"
                + " and l.mode in ('ShareLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock'))";
    }

    private static String open(String ledger, String timeline) {
        return "update " + ledger + " n set started = clock_timestamp() where n.objsubid = 0 and n.started is null"
                + " and n.system_id = ? and n.timeline = ? and n.tableoid = ?::oid and n.timeline = " + timeline;
    }

    private static final String TERM_COLUMNS = "o.classid, o.objid, o.objsubid, o.token, o.key, o.node, o.run::text,"
            + " o.address, o.lease_millis, o.started, o.ended, o.how, o.reason";

    private static String history(String ledger) {
        return "select " + TERM_COLUMNS + " from " + ledger + " o where o.objsubid <> 0 and (? or"
                + " (o.classid = ? and o.objid = ? and o.objsubid = ?)) order by o.token desc limit ?";
    }

    private static String terms(String last) {
        return "select " + TERM_COLUMNS + " from " + Sql.LOCKS + " cross join lateral " + last + " o";
    }
}

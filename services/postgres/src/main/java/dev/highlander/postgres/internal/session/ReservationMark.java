package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.schema.LedgerSchema;
import dev.highlander.postgres.internal.text.DatabaseEncoding;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a run from relying on a reservation that another node would not read. That node could know no reservations, or lack the rights on
 * the table, and it would start a second copy during an outage. Rules 7 and 8 and "Marks on Postgres" in {@code proof/spec/reservation.md}
 * specify this.
 *
 * <p>Each node that obeys reservations holds a shared advisory lock, its <em>mark</em>. The lock's id depends on the {@link
 * ReservationTables} that the node reads, so nodes with equal marks find each other's reservations. A holder reserves only while a
 * {@link #listUnmarkedNodes} into {@code pg_locks} shows its own mark on all connected nodes of the namespace.
 *
 * <p>For example, with a lease of 10 s, A has a reserved run, and B loses its rights on the table. B notices that at 0 s, and gives up its
 * mark. A looks every 2 s, so by 2 s it stops relying on its reservation. If A has no lock, it also stops its run, which takes up to 4 s.
 * Meanwhile B must not call the key unreserved just because it can't read the record, so all its reads fail for one settle, until 12.5 s.
 *
 * <p>These invariants hold:
 *
 * <ul>
 *   <li>A read succeeds only if the tables that it finds are those of the node's mark. A node without a mark finds no reservation.
 *   <li>After its mark was lost or changed, a node fails each read, and so starts no child, until one session has been connected for a
 *       whole settle. During that time, its looks also list the node itself, so it reserves nothing.
 *   <li>If it is unknown whether the mark was taken or given back, the session ends.
 * </ul>
 *
 * <p>Only the session's thread uses this class.
 */
public final class ReservationMark {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    static final Problem CHANGED = new Problem(
            "PRIVILEGE",
            "The tables named highlander_jobs, or this node's rights on them, have changed. This node starts and reserves nothing until the other nodes have had time to notice the change.",
            "Wait for up to three leases. This node's log names any right that is missing.");

    /** The longest wait for a locked table. It is short, because the checks and releases of all keys use the same connection. */
    private static final long LOCK_MILLIS = 100;

    /** Finds sessions that hold the namespace's lease lock without the mark. It reads {@code pg_locks} once, to see both at the same moment. */
    private static final String UNMARKED = "select n.pid, coalesce(a.application_name, '') from (select l.pid"
            + " from pg_locks l where l.locktype = 'advisory' and l.granted and l.mode = 'ShareLock' and l.objsubid = 2"
            + " and l.database = (select oid from pg_database where datname = current_database()) group by l.pid"
            + " having bool_or(l.classid = ?::int::oid) and (? and l.pid = pg_backend_pid()"
            + " or not bool_or(l.classid = ?::int::oid and l.objid = ?::int::oid))) n"
            + " left join pg_stat_activity a on a.pid = n.pid";

    private final SessionSettings settings;
    private final Time time;
    private final Supplier<Lease> longestLease;
    private final Consumer<List<LockId>> digest;
    private final long lockMillis;
    private final ReservationTables tables;

    /** Whether the login had the rights for a mark when its session was admitted. */
    private boolean hasRights;

    private @Nullable LockId held;
    /** Whether the mark was lost or changed, and the other nodes have not yet had a whole settle to notice that. */
    private boolean settles;

    private boolean hasEverHeld;
    private boolean wasDenied;
    private long missingSince;
    private @Nullable Problem logged;

    /** {@code digest} is told which lock the mark is, if any, because the session's checks compare all its locks with those that it expects. */
    ReservationMark(SessionSettings settings, Time time, Supplier<Lease> longestLease, Consumer<List<LockId>> digest) {
        this.settings = settings;
        this.time = time;
        this.longestLease = longestLease;
        this.digest = digest;
        this.lockMillis = Math.min(LOCK_MILLIS, settings.lockMillis() / 2);
        this.tables = new ReservationTables(settings, lockMillis, () -> lockMillis);
    }

    /** Finds out whether the login may use the tables. Call this before {@link #take(Connection, Batch)}, whose batch must not fail. */
    void checkRights(Batch batch) {
        hasRights = false;
        tables.search(batch, settings.lockMillis(), () -> hasRights = tables.mark() != null);
    }

    /** Takes the mark for a new session, before the later statements of {@code batch}. */
    void take(Connection on, Batch batch) throws SQLException {
        LockId due = hasRights ? tables.mark() : markOfPool(on);
        if (due == null) {
            become(null);
        } else {
            batch.ask(
                    Sql.TAKE_SHARED_LOCK,
                    List.of(due.classId(), due.objId()),
                    row -> become(row.next() && row.getBoolean(1) ? due : null));
        }
    }

    /** Searches the tables again, because a connection pool may switch to a role that has the rights which the login lacks. */
    private @Nullable LockId markOfPool(Connection on) throws SQLException {
        try {
            tables.search(on);
            return tables.mark();
        } catch (SQLException e) {
            if (!isDenied(e) && !Problems.isLeftUndone(e)) {
                throw uncertain(e);
            }
            return null;
        }
    }

    /** Other nodes see a new session only from its admission on, so an unfinished settle begins again. */
    void admitted() {
        missingSince = time.nanos();
    }

    private void become(@Nullable LockId next) {
        if (held != null && !held.equals(next)) {
            settles = true;
            missingSince = time.nanos();
        }
        held = next;
        hasEverHeld |= next != null;
        digest.accept(next == null ? List.of() : List.of(next));
    }

    boolean isHeld() {
        return held != null;
    }

    /** Whether the latest review has found that this role is gone, or has lost the rights for its mark. */
    boolean hasLostRights() {
        return wasDenied || (hasEverHeld && held == null);
    }

    private boolean isCurrent() {
        return held != null && held.equals(tables.mark());
    }

    /** Whether a {@link #review} would certainly change nothing, and the SQL {@code condition} holds too. */
    boolean needsNoReview(Connection on, String condition) throws SQLException {
        try {
            return hasRights && isCurrent() && !settles && logged == null && tables.areUnchanged(on, condition);
        } catch (SQLException e) {
            Problems.rethrowIfOfConnection(e);
            return false; // the review meets this error too
        }
    }

    /** Adapts the mark to new tables and changed rights. This happens regularly, so that the settle after a change rarely delays a takeover. */
    void review(Connection on) throws SQLException {
        endSettleIfDue();
        wasDenied = false;
        try {
            tables.search(on);
            followTables(on);
        } catch (SQLException e) {
            Problems.rethrowIfOfConnection(e);
            wasDenied = LoginRotation.isDenial(e);
            if (isDenied(e)) {
                change(on, null);
                logLack(Problems.of(e, "this server"));
            } // any other error also fails each read, which reports it
        }
        if (held != null && logged != null) {
            logged = null;
            log("obeys reservations from now on");
        }
    }

    private void followTables(Connection on) throws SQLException {
        if (!isCurrent()) {
            change(on, tables.mark());
        }
        if (tables.mark() == null) {
            logLack(tables.hindrance(on));
        }
    }

    private void change(Connection on, @Nullable LockId next) throws SQLException {
        if (held != null) {
            execute(on, Sql.GIVE_SHARED_LOCK_BACK, held);
            become(null);
        }
        if (next != null && execute(on, Sql.TAKE_SHARED_LOCK, next)) {
            become(next);
        }
    }

    /** Takes the mark or gives it back. After a failure it is unknown whether the session has the mark, so the session must end. */
    private static boolean execute(Connection on, String sql, LockId mark) throws SQLException {
        try {
            return Query.all(on, sql, List.of(mark.classId(), mark.objId()), row -> row.getBoolean(1))
                    .contains(true);
        } catch (SQLException e) {
            throw uncertain(e);
        }
    }

    private void logLack(Problem why) {
        if (!why.equals(logged)) {
            logged = why;
            log("can't obey reservations, so no running job in its namespace survives a long outage. " + why);
        }
    }

    /**
     * Turns an error into that of a broken connection, so that the node reconnects and takes its keys back. If the session went on, its next
     * check could find other locks than expected, and that would stop all its children.
     */
    private static SQLException uncertain(SQLException e) {
        return Problems.isOfConnection(e) ? e : new SQLException(e.getMessage(), "08000", e);
    }

    private static boolean isDenied(SQLException e) {
        return LedgerSchema.NOT_ALLOWED.equals(e.getSQLState());
    }

    private void log(String text) {
        LOG.log(System.Logger.Level.INFO, "node " + settings.node().name() + ": " + text);
    }

    private void endSettleIfDue() {
        settles &= time.nanos() - missingSince < longestLease.get().settle();
    }

    /** Reads the reservations with these ids. Without the mark, this finds none. */
    public Map<String, String> read(Connection on, Collection<String> ids) throws SQLException, RefusedException {
        Map<String, String> texts = Map.of();
        if (held != null) {
            texts = tables.read(on, ids);
            if (!isCurrent()) {
                followTables(on);
                throw new RefusedException(CHANGED);
            }
        }
        endSettleIfDue();
        if (settles) {
            throw new RefusedException(CHANGED);
        }
        return texts;
    }

    /**
     * Writes for a node that only waits for a reservation. The commit waits for no disk and no standby, because that could end the
     * session. If the server loses the write, the next holder waits again.
     */
    public boolean replace(Connection on, String id, String expected, String text, Predicate<LockId> accepts)
            throws SQLException, RefusedException {
        return tables.replace(on, id, expected, text, false, accepts);
    }

    /** The names of the namespace's nodes that lack {@code mark}, by their backends. */
    public record Listing(LockId mark, Map<Integer, String> unmarked) {}

    /**
     * Lists the connected nodes whose mark differs from this node's. If this node has no mark, it compares them with the mark of a node that may
     * use all tables, so it lists itself too.
     */
    public Listing listUnmarkedNodes(Connection on, boolean reviewsFirst) throws SQLException {
        if (reviewsFirst) {
            review(on);
        }
        endSettleIfDue();
        LockId own = held != null ? held : Channels.reservationMark(settings.namespace());
        List<Object> locks = List.of(settings.leaseLock().classId(), settles, own.classId(), own.objId());
        Map<Integer, String> names = new HashMap<>();
        for (Map.Entry<Integer, String> session : Query.all(
                on,
                Query.Source.PRIMARY.within(lockMillis, UNMARKED),
                locks,
                row -> Map.entry(row.getInt(1), row.getString(2)))) {
            String name = session.getValue();
            names.put(session.getKey(), name.isEmpty() ? "backend " + session.getKey() : DatabaseEncoding.nodeOf(name));
        }
        return new Listing(own, names);
    }
}

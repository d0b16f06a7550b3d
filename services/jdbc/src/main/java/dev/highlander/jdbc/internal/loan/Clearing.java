package dev.highlander.jdbc.internal.loan;

import dev.highlander.Term;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Lists the transactions that other terms of a key have marked, <em>then</em> checks that no successor can have started, and ends them. So
 * it never ends those of a later term.
 *
 * <p>A term does this once on each connection of the driver, because no URL tells which database a router or a pooler has chosen.
 */
final class Clearing {
    /** A replica has no transaction that could write. A prepared transaction has no session, so its {@code pid} reads as 0. */
    private static final String LIST = "select pid, virtualtransaction from pg_catalog.pg_locks"
            + " where locktype = 'advisory' and objsubid = 1 and mode = 'ShareLock' and not pg_is_in_recovery()"
            + " and database = (select oid from pg_catalog.pg_database where datname = current_database())"
            + " group by 1, 2"
            + " having bool_or(classid::int8 << 32 | objid::int8 = ?) and not bool_or(classid::int8 << 32 | objid::int8 = ?)";

    /** Spares a session that has gone on to another transaction, which may be that of a web request. */
    private static final String END = "select pg_terminate_backend(pid) from pg_catalog.pg_locks"
            + " where locktype = 'virtualxid' and mode = 'ExclusiveLock' and pid = ? and virtualxid = ?";

    private static final String NOT_PERMITTED = "42501";
    private static final long PAUSE_NANOS = 10_000_000L;
    private static final long BLOCKED_PAUSE_NANOS = 1_000_000_000L;

    /** How long a transaction may take to end before the work counts as blocked. */
    private static final long BLOCKED_AFTER_NANOS = 5_000_000_000L;

    private static final Map<TermFence, Set<Connection>> CLEARED = Collections.synchronizedMap(new WeakHashMap<>());

    /** The work was stopped while it waited for an earlier transaction. */
    static final class Abandoned extends SQLException {
        private static final long serialVersionUID = 1;

        Abandoned(Key key) {
            super(
                    "The work under the key " + key
                            + " was stopped while it waited for a transaction of an earlier term.",
                    "57014");
        }
    }

    private record Leftover(int pid, String transaction) {}

    private final TermFence marks;
    private final Term term;
    private final Fence.Check check;
    private final Set<Connection> cleared;

    Clearing(TermFence marks, Term term, Fence.Check check) {
        this.marks = marks;
        this.term = term;
        this.check = check;
        this.cleared = CLEARED.computeIfAbsent(
                marks, any -> Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>())));
    }

    boolean isNeeded(Connection postgres) {
        return !cleared.contains(postgres);
    }

    /** Returns when no earlier transaction is left. */
    void run(Connection postgres) throws SQLException {
        TransactionState.withoutBeginning(postgres, () -> {
            if (AdvisoryLocks.existOn(postgres, marks.termMark())) {
                endAll(postgres);
            }
        });
        cleared.add(postgres);
    }

    /** Tells the earlier transactions to end, but does not wait for them. So the connection does not count as cleared. */
    static void runWithoutWaiting(Connection postgres, TermFence marks) throws SQLException {
        if (!AdvisoryLocks.existOn(postgres, marks.termMark())) {
            return;
        }
        List<Leftover> left = list(postgres, marks);
        if (marks.excludesSuccessor()) {
            for (Leftover each : left) {
                if (each.pid == 0 || !end(postgres, marks.key(), each)) {
                    LoanLog.LOG.log(
                            Level.WARNING,
                            marks.key() + ": unless another pool ends it, other work may wait for "
                                    + describe(each, false));
                }
            }
        }
    }

    private void endAll(Connection postgres) throws SQLException {
        long began = System.nanoTime();
        Set<Leftover> ended = new HashSet<>();
        Subscription report = null;
        try {
            for (List<Leftover> left = list(postgres, marks); !left.isEmpty(); left = list(postgres, marks)) {
                check.ensureNoSuccessor();
                for (Leftover each : left) {
                    boolean isEnding = ended.contains(each) || (end(postgres, term.key(), each) && ended.add(each));
                    if (report == null && (!isEnding || System.nanoTime() - began > BLOCKED_AFTER_NANOS)) {
                        report = report(each, isEnding);
                    }
                }
                pause(report != null);
            }
        } finally {
            if (report != null) {
                report.close();
            }
        }
    }

    private static List<Leftover> list(Connection postgres, TermFence marks) throws SQLException {
        try (PreparedStatement statement = prepare(postgres, LIST, marks.keyMark(), marks.termMark());
                ResultSet rows = statement.executeQuery()) {
            List<Leftover> left = new ArrayList<>();
            while (rows.next()) {
                left.add(new Leftover(rows.getInt(1), rows.getString(2)));
            }
            return left;
        }
    }

    /** Returns false if this role may not end the session. */
    private static boolean end(Connection postgres, Key key, Leftover leftover) throws SQLException {
        Savepoint before = postgres.getAutoCommit() ? null : postgres.setSavepoint();
        try (PreparedStatement statement = prepare(postgres, END, leftover.pid, leftover.transaction);
                ResultSet rows = statement.executeQuery()) {
            if (rows.next()) {
                LoanLog.LOG.log(
                        Level.WARNING,
                        key + ": ended the Postgres session " + leftover.pid
                                + ", because an earlier term had left a transaction open in it."
                                + " If no holder has failed, a second deployment may use this database with the same namespace:"
                                + " give each its own.");
            }
            return true;
        } catch (SQLException e) {
            if (!NOT_PERMITTED.equals(e.getSQLState())) {
                throw e;
            }
            return false;
        } finally {
            if (before != null) {
                postgres.rollback(before);
                postgres.releaseSavepoint(before);
            }
        }
    }

    private Subscription report(Leftover leftover, boolean isPermitted) {
        String why = "the work waits for " + describe(leftover, isPermitted);
        LoanLog.LOG.log(Level.WARNING, term.key() + ": " + why);
        return marks.reportBlocked(why);
    }

    private static String describe(Leftover leftover, boolean isPermitted) {
        String why = "a transaction of an earlier term";
        if (leftover.pid == 0) {
            why += ", which is prepared. Let its transaction manager recover it, or see pg_prepared_xacts.";
        } else if (isPermitted) {
            why += " in the Postgres session " + leftover.pid + ", which was told to end but has not.";
        } else {
            why += " in the Postgres session " + leftover.pid + ", which its role has no permission to end."
                    + " End the session yourself, or grant that role pg_signal_backend, which does not cover a superuser's session.";
        }
        return why;
    }

    /** A stop does not end the usual short wait, as it does not end a statement. */
    private void pause(boolean isBlocked) throws SQLException {
        long end = System.nanoTime() + (isBlocked ? BLOCKED_PAUSE_NANOS : 0);
        do {
            LockSupport.parkNanos(this, PAUSE_NANOS);
            check.ensureNoSuccessor();
            if (isBlocked && (Thread.currentThread().isInterrupted() || term.isKilled() || !term.isHeld())) {
                throw new Abandoned(term.key());
            }
        } while (System.nanoTime() - end < 0);
    }

    static PreparedStatement prepare(Connection postgres, String sql, Object first, Object second) throws SQLException {
        PreparedStatement statement = postgres.prepareStatement(sql);
        statement.setObject(1, first);
        statement.setObject(2, second);
        return statement;
    }
}

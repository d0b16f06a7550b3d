package dev.highlander.jdbc.internal.fence;

import dev.highlander.Term;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.TermFence.Marks;
import dev.highlander.internal.thread.Interrupts;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.fence.SessionMarks.Ending;
import dev.highlander.jdbc.internal.fence.SessionMarks.Leftover;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Lists the sessions that other terms of a key have marked, and those that this process has abandoned. <em>Then</em> it checks that no
 * successor can have started, and ends them. So it never ends those of a later term.
 *
 * <p>A term does this once on each connection of the driver, because no URL tells which database a router or a pooler has chosen. It does
 * so again whenever the work of its key has abandoned a session.
 */
final class Clearing {
    private static final long PAUSE_NANOS = 10_000_000L;
    private static final long BLOCKED_PAUSE_NANOS = 1_000_000_000L;

    /** How long a session may take to end. Then the strict fence reports the work as blocked, and the default lets it go on. */
    private static final long PATIENCE_NANOS = 5_000_000_000L;

    /** The sessions of which each term has warned. */
    private static final Map<TermFence, Set<Long>> WARNED = Collections.synchronizedMap(new WeakHashMap<>());

    /** The work was stopped while it waited for an earlier transaction. */
    static final class Stopped extends SQLException {
        private static final long serialVersionUID = 1;

        Stopped(Key key) {
            super(
                    "The work under the key " + key
                            + " was stopped while it waited for a transaction of an earlier term.",
                    "57014");
        }
    }

    private final TermFence fence;
    private final Marks marks;
    private final Term term;
    private final Fence.Check check;

    Clearing(TermFence fence, Marks marks, Term term, Fence.Check check) {
        this.fence = fence;
        this.marks = marks;
        this.term = term;
        this.check = check;
    }

    boolean isNeeded(SessionMarks session) {
        return session.support == SessionMarks.Support.UNKNOWN
                || (session.isFenced(marks.isStrict())
                        && !AbandonedSessions.linksOf(fence.key()).equals(session.cleared.get(marks)));
    }

    /** Returns when no earlier work is left. By default, it also returns if it can't end that work. */
    void run(Connection driver, SessionMarks session) throws SQLException {
        List<Long> links = AbandonedSessions.linksOf(fence.key());
        if (session.admit(driver, marks.isStrict()) && !links.equals(session.cleared.get(marks))) {
            if (marks.ofWork().isPresent() || !links.isEmpty()) {
                session.attempt(
                        driver, marks.isStrict(), () -> session.aside(driver, () -> endAll(driver, session, links)));
            }
            session.cleared.put(marks, links);
        }
    }

    private void endAll(Connection driver, SessionMarks session, List<Long> links) throws SQLException {
        long began = System.nanoTime();
        Set<Long> signalled = new HashSet<>();
        Subscription report = null;
        try {
            while (true) {
                List<Leftover> left = session.list(driver, marks, fence, links);
                if (left.isEmpty()) {
                    return;
                }
                check.ensureNoSuccessor();
                boolean waits = false;
                for (Leftover each : left) {
                    Ending ending = signalled.contains(each.id())
                            ? Ending.SIGNALLED
                            : end(driver, session, fence, marks.isStrict(), each);
                    if (ending == Ending.SIGNALLED) {
                        signalled.add(each.id());
                    }
                    if (each.isIdle()) {
                        waits |= ending == Ending.NEEDLESS; // it may have got its write meanwhile
                        continue;
                    }
                    boolean isStuck = !isEnding(ending) || System.nanoTime() - began > PATIENCE_NANOS;
                    if (marks.isStrict()) {
                        waits = true;
                        report = isStuck && report == null ? reportBlocked(each, ending) : report;
                    } else if (isStuck) {
                        warnOnce(fence, each, ending);
                    } else {
                        waits |= !warnedOf(fence).contains(each.id());
                    }
                }
                if (!waits) {
                    return;
                }
                pause(report != null);
            }
        } finally {
            if (report != null) {
                report.close();
            }
        }
    }

    /** Tells the sessions of earlier terms to end, but does not wait for them. So the connection does not count as cleared. */
    static void runWithoutWaiting(Connection driver, SessionMarks session, TermFence fence, Marks marks)
            throws SQLException {
        List<Leftover> left = session.list(driver, marks, fence, List.of());
        if (fence.excludesSuccessor()) {
            endOrWarn(driver, session, fence, marks.isStrict(), left);
        }
    }

    /** Returns whether the session with {@code link} is gone, or has been told to end. */
    static boolean endAbandoned(Connection driver, SessionMarks session, TermFence fence, long link)
            throws SQLException {
        return endOrWarn(driver, session, fence, false, session.list(driver, null, fence, List.of(link)));
    }

    private static boolean endOrWarn(
            Connection driver, SessionMarks session, TermFence fence, boolean isStrict, List<Leftover> left)
            throws SQLException {
        boolean hasEndedAll = true;
        for (Leftover each : left) {
            Ending ending = end(driver, session, fence, isStrict, each);
            if (!isEnding(ending) && !each.isIdle()) {
                hasEndedAll = false;
                warnOnce(fence, each, ending);
            }
        }
        return hasEndedAll;
    }

    private static boolean isEnding(Ending ending) {
        return ending == Ending.SIGNALLED || ending == Ending.NEEDLESS;
    }

    private static Ending end(
            Connection driver, SessionMarks session, TermFence fence, boolean isStrict, Leftover leftover)
            throws SQLException {
        Ending ending = session.end(driver, leftover);
        if (ending == Ending.SIGNALLED) {
            String ended = fence.key() + ": ended the database session " + leftover.id() + ", because ";
            if (leftover.isAbandoned()) {
                LoanLog.LOG.log(Level.INFO, ended + "this node had aborted or lost its connection.");
            } else if (leftover.isIdle()) {
                LoanLog.LOG.log(Level.INFO, ended + "a holder that has failed could still send a write to it.");
            } else {
                String hint =
                        " If no holder has failed, a second deployment may use this database with the same namespace:"
                                + " give each its own.";
                LoanLog.LOG.log(
                        Level.WARNING, ended + "an earlier term had left its work in it." + (isStrict ? hint : ""));
            }
        }
        return ending;
    }

    private static Set<Long> warnedOf(TermFence fence) {
        return WARNED.computeIfAbsent(fence, _ -> ConcurrentHashMap.newKeySet());
    }

    private static void warnOnce(TermFence fence, Leftover leftover, Ending ending) {
        if (warnedOf(fence).add(leftover.id())) {
            LoanLog.LOG.log(Level.WARNING, fence.key() + ": rows may stay locked by " + describe(leftover, ending));
        }
    }

    private Subscription reportBlocked(Leftover leftover, Ending ending) {
        String why = "the work waits for " + describe(leftover, ending);
        LoanLog.LOG.log(Level.WARNING, term.key() + ": " + why);
        return fence.reportBlocked(why);
    }

    private static String describe(Leftover leftover, Ending ending) {
        if (leftover.id() == 0) {
            return "a transaction of an earlier term, which is prepared. Let its transaction manager recover it, or see pg_prepared_xacts.";
        }
        String session = "earlier work in the database session " + leftover.id();
        return session
                + switch (ending) {
                    case SIGNALLED, NEEDLESS -> ", which was told to end but has not.";
                    case FORBIDDEN ->
                        ", which this login has no permission to end. End the session yourself. For the next time, grant pg_signal_backend on Postgres,"
                                + " which does not cover a superuser's session, CONNECTION_ADMIN on MySQL, or CONNECTION ADMIN on MariaDB.";
                    case BEHIND_OTHER_PGPOOL ->
                        ", which came by another route, so that its end could make a Pgpool-II drop the primary."
                                + " End the session by the route that it has used.";
                };
    }

    /** A stop does not end the usual short wait, as it does not end a statement. */
    private void pause(boolean isBlocked) throws SQLException {
        long end = System.nanoTime() + (isBlocked ? BLOCKED_PAUSE_NANOS : 0);
        do {
            LockSupport.parkNanos(this, PAUSE_NANOS);
            check.ensureNoSuccessor();
            if (isBlocked && (Interrupts.isPending() || term.isKilled() || !term.isHeld())) {
                throw new Stopped(term.key());
            }
        } while (System.nanoTime() - end < 0);
    }
}

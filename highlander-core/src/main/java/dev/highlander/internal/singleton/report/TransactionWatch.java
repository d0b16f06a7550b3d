package dev.highlander.internal.singleton.report;

import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.internal.thread.WrongThread;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reports the transactions that a failed holder may have left in the database of the locks, for all keys of a node. It ends none, because
 * the idle transaction of a living client looks the same. It runs a {@link TransactionSearch} on the thread of listeners.
 */
final class TransactionWatch {
    private final System.Logger log;
    private final Agenda events;
    private final Locks locks;
    private final Time time;
    private final TransactionSearch search = new TransactionSearch();
    private volatile Map<Key, SilentTransaction> blockers = Map.of();
    private boolean isQueryPending;
    private int refusalsInARow;

    TransactionWatch(System.Logger log, Agenda events, Locks locks) {
        this.log = log;
        this.events = events;
        this.locks = locks;
        this.time = locks.time();
    }

    /** Returns at once. Does nothing unless the locks are in a SQL database. */
    void watchAfterTakeover(SingletonView singleton) {
        ReservationShelf shelf = singleton.shelf().orElse(null);
        long at = time.nanos();
        events.execute(() -> {
            if (shelf != null && shelf.jdbcUrl().isPresent()) {
                search.tookOver(singleton.key(), at);
                if (!isQueryPending) {
                    queryLater(shelf);
                }
            }
        });
    }

    /** Any thread may ask. */
    Optional<String> whyBlocked(SingletonView singleton) {
        return Optional.ofNullable(blockers.get(singleton.key()))
                .filter(_ -> singleton.hasChild())
                .map(blocker -> "its work may be blocked, because the application waits for a transaction. "
                        + describe(blocker));
    }

    private static String describe(SilentTransaction transaction) {
        return "Session " + transaction.pid() + " of " + transaction.client()
                + " holds row locks, and has been silent since before the takeover. Its client may still be alive."
                + " If it was the earlier holder, execute: " + transaction.terminationSql();
    }

    private void queryLater(ReservationShelf shelf) {
        assert events.isCurrent() : WrongThread.record();
        OptionalLong next = search.nextQueryAt(time.nanos());
        isQueryPending = next.isPresent();
        next.ifPresent(at -> events.at(at, () -> time.fork("highlander-silent-transactions", () -> query(shelf))));
    }

    private void query(ReservationShelf shelf) {
        long askedAt = time.nanos();
        try {
            List<SilentTransaction> silent = shelf.silentTransactions(TransactionSearch.MIN_SILENCE);
            events.execute(() -> report(search.answered(silent, askedAt)));
            events.execute(() -> queryLater(shelf));
        } catch (RuntimeException e) {
            events.execute(() -> failed(shelf, e));
        }
    }

    private void report(TransactionSearch.Findings findings) {
        refusalsInARow = 0;
        blockers = findings.blockers();
        for (SilentTransaction each : findings.unlogged()) {
            log.log(
                    Level.WARNING,
                    "The work that this node has taken over may wait for, or skip, the rows of an open transaction. "
                            + describe(each));
        }
    }

    /**
     * A refusal may last, so the next try comes late. An outage has its own lines in the log, and the first failure may come from one that
     * the node has not noticed yet.
     */
    private void failed(ReservationShelf shelf, RuntimeException failure) {
        blockers = Map.of();
        events.at(time.nanos() + TransactionSearch.DELAY.toNanos(), () -> queryLater(shelf));
        if (locks.condition().isReached() && ++refusalsInARow == 2) {
            log.log(
                    Level.INFO,
                    "This node can't check whether an earlier holder has left a transaction open, and will try again. "
                            + failure.getMessage());
        }
    }
}

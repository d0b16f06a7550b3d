package dev.highlander.jdbc.internal.loan;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.highlander.internal.thread.Interrupts;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.DriverSocket;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.fence.Fence;
import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import javax.sql.PooledConnection;
import org.jspecify.annotations.Nullable;

/**
 * Takes one connection away from its singleton. No step waits long for the previous one:
 *
 * <ol>
 *   <li>The statement is cancelled, because closing the socket alone does not stop it on the server.
 *   <li>The connection is aborted, by closing its socket if that is known. During a commit, its {@link Fence} has made that a reset.
 *   <li>The child stops waiting for a {@link DetachedCall} that has survived these steps.
 *   <li>After an outage, {@link SessionEnding} ends the session, because the server may not have heard of the abort.
 * </ol>
 *
 * <p>A child that wakes from a freeze has only 50 ms to end, so nothing is logged before the abort has begun.
 */
final class Cut {
    static final String ADVICE =
            "The task can't end while it waits there, so use TermDataSource.ofPool(dataSource) unless"
                    + " the connections are bound to a thread.";

    /** The least time that a cancel gets before the abort, because drivers refuse to cancel on an aborted connection. */
    private static final long MIN_CANCEL_MILLIS = 10;

    /** How long a connection may take to return to its pool before it counts as hanging. */
    private static final long GIVING_BACK_MILLIS = 100;

    /** How long a cut connection stays out of its pool. The pool logs a stack trace then, which must not hold up a woken child. */
    private static final long DISCARD_MILLIS = 200;

    /** How long after the last step a call is reported. */
    private static final long REPORT_MILLIS = 50;

    enum Reason {
        LOST,
        STOPPED,
        /** A reserved run goes on, but the answer to its call can no longer come. */
        OUTAGE,
        /** The next holder may start at any moment, so no time is left for a cancel. Handlers are always cut so. */
        OVERDUE
    }

    /** The exception of each call on a connection that is cut. */
    static final class Ended extends SQLNonTransientConnectionException {
        private static final long serialVersionUID = 1;

        Ended(String why, @Nullable SQLException cause) {
            super(
                    "This connection is aborted, because " + why
                            + " A statement or commit that was under way may still take effect.",
                    "08003",
                    cause);
        }
    }

    private final Key key;
    private final Reason reason;
    private final Borrowed borrowed;
    private final Calls calls;
    private final SessionEnding ending;
    private final @Nullable DataSource pool;
    private final @Nullable Fence fence;

    /** Whether the child is closing the connection, which may then have another user at any moment. */
    private final boolean isClosing;

    /** Completes when the server has ended the statement, or when the cancel has timed out. */
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    /** Completes when the child has waited long enough for the cancel and the abort. */
    private final CompletableFuture<Boolean> givenUp = new CompletableFuture<>();

    /** Completes when the abort has returned. The cancel may still wait for the server then. */
    private final CompletableFuture<Boolean> abortReturned = new CompletableFuture<>();

    private final CompletableFuture<Boolean> cancelReturned = new CompletableFuture<>();

    Cut(
            Key key,
            Reason reason,
            Borrowed borrowed,
            Calls calls,
            boolean isClosing,
            SessionEnding ending,
            @Nullable DataSource pool,
            @Nullable Fence fence) {
        this.key = key;
        this.reason = reason;
        this.borrowed = borrowed;
        this.calls = calls;
        this.isClosing = isClosing;
        this.ending = ending;
        this.pool = pool;
        this.fence = fence;
    }

    /** Returns at once. The abort follows the cancel after {@code cancelMillis} at the latest. */
    void start(long cancelMillis) {
        if (cancelMillis <= 0) {
            givenUp.complete(true);
        }
        var _ = givenUp.completeOnTimeout(true, cancelMillis + cancelMillis / 2, MILLISECONDS);
        long beforeAbort =
                isClosing && cancelMillis > 0 ? GIVING_BACK_MILLIS : Math.max(cancelMillis, MIN_CANCEL_MILLIS);
        DetachedCall.THREADS.execute(() -> cancelAndAbort(beforeAbort));
    }

    boolean isGivenUp() {
        return givenUp.isDone();
    }

    SQLException exception(@Nullable SQLException cause) {
        String why = switch (reason) {
            case OUTAGE ->
                "its call got no answer during an outage of the database. The run under the key " + key
                        + " goes on, and may take a new connection.";
            case STOPPED -> "the work under the key " + key + " was stopped.";
            case LOST, OVERDUE ->
                "this node no longer holds the key " + key + ", and another node may start the same work.";
        };
        return new Ended(why, cause);
    }

    /** Gives the connection back on another thread, because a pool may roll back then, or open a replacement. */
    void close() {
        CompletableFuture.delayedExecutor(DISCARD_MILLIS, MILLISECONDS, DetachedCall.THREADS)
                .execute(this::discard);
        if (!borrowed.route().mayDetach() && borrowed.driver() == null) {
            // JTA would now roll back and give the connection to its pool, where no abort may follow it.
            CompletableFuture<?> limit = reason == Reason.OVERDUE
                    ? new CompletableFuture<>().completeOnTimeout(true, MIN_CANCEL_MILLIS, MILLISECONDS)
                    : givenUp;
            CompletableFuture.anyOf(abortReturned, limit).join();
        }
    }

    private void discard() {
        CompletableFuture.allOf(abortReturned, cancelReturned, calls.ended()).join();
        Connection handle = borrowed.handle();
        if (Abort.hasClosed(borrowed.driver())) {
            DriverSocket socket = socket();
            if (socket != null && !socket.isClosed()) { // MariaDB's driver has reconnected after its close
                socket.abort(DetachedCall.THREADS);
            }
            Abort.showToPool(handle);
        }
        try {
            handle.createStatement().close();
            // The connection has survived, as on H2 or MariaDB.
            // Tomcat's pool would lend it out in the middle of its transaction.
            if (handle instanceof PooledConnection && !handle.getAutoCommit()) {
                handle.rollback();
                KnownPool.TOMCAT.below(handle).close();
            }
        } catch (SQLException | RuntimeException _) {
            // This failure makes HikariCP evict the aborted connection. Otherwise the next user would get it.
        }
        Abort.closeQuietly(handle);
    }

    private void cancelAndAbort(long beforeAbortMillis) {
        var abort = cancelled
                .completeOnTimeout(false, beforeAbortMillis, MILLISECONDS)
                .thenRunAsync(this::abort, DetachedCall.THREADS);
        try {
            if (isClosing) {
                CompletableFuture.anyOf(calls.ended(), abort).join();
            } else if (reason != Reason.OVERDUE) {
                cancel();
            }
        } finally {
            cancelled.complete(true);
            cancelReturned.complete(true);
        }
    }

    private void cancel() {
        try {
            do {
                if (!isStillLent()) {
                    break;
                }
                // MySQL cancels by the number of a session, which on a new server may be somebody else's.
                Cancel.send(
                        Objects.requireNonNullElse(busyDriver(), borrowed.handle()),
                        reason == Reason.OUTAGE ? List.of() : calls.list());
                calls.ended()
                        .completeOnTimeout(null, Calls.CANCEL_AGAIN_MILLIS, MILLISECONDS)
                        .join();
            } while (!calls.isEmpty() && !cancelled.isDone());
        } catch (SQLException | RuntimeException e) {
            LoanLog.LOG.log(
                    calls.isEmpty() ? Level.DEBUG : Level.WARNING,
                    "A statement of the singleton " + key + " can't be cancelled. The server may go on with it.",
                    e);
        }
    }

    /** The driver's connection, if it is known and a call proves that it is the child's. That call may hold the locks of the handle. */
    private @Nullable Connection busyDriver() {
        return isClosing || calls.isEmpty() ? null : borrowed.driver();
    }

    /** False if the connection is back in its pool, even by another route than its proxy, and so may have a new user. */
    private boolean isStillLent() throws SQLException {
        return busyDriver() != null
                || (!(isClosing && calls.isEmpty()) && !borrowed.handle().isClosed());
    }

    private void abort() {
        try {
            if (reason != Reason.OVERDUE) { // the cut-off of handlers has one line for all connections
                var _ = givenUp.thenRunAsync(
                        this::reportCalls,
                        CompletableFuture.delayedExecutor(REPORT_MILLIS, MILLISECONDS, DetachedCall.THREADS));
            }
            Connection driver = borrowed.driver();
            DriverSocket socket = socket();
            if (isStillLent() && (socket != null || mayAbort())) {
                DetachedCall.THREADS.execute(this::reportAbort);
                ending.noteSession(borrowed);
                if (socket != null) {
                    socket.abort(DetachedCall.THREADS);
                    abandonIfClosed(); // a driver that is reconnecting lets its abort wait
                }
                if (driver != null && socket != null && KnownDriver.MARIADB.isOwn(driver)) {
                    Abort.closeQuietly(driver); // its abort would first log in to the server
                } else {
                    abortNow();
                }
                DetachedCall.THREADS.execute(() -> ending.endNotedSession(pool));
            }
        } catch (SQLException | RuntimeException | AbstractMethodError e) {
            LoanLog.LOG.log(Level.WARNING, "A connection of the singleton " + key + " can't be aborted.", e);
        } finally {
            abandonIfClosed();
            calls.list().forEach(call -> Interrupts.letThrough(call.caller)); // it may wait for a lock of the driver
            abortReturned.complete(true);
        }
    }

    private @Nullable DriverSocket socket() {
        Connection driver = borrowed.driver();
        return driver == null || borrowed.isWrapped() ? null : Fence.socketOf(driver);
    }

    private void abandonIfClosed() {
        if (fence != null) {
            fence.abandonIfClosed();
        }
    }

    /** After a long outage, the {@code KILL} of MariaDB's driver could hit a new primary. It aborts an idle connection without one. */
    private boolean mayAbort() {
        if ((reason == Reason.OUTAGE || reason == Reason.OVERDUE)
                && Abort.killsBySessionNumber(Objects.requireNonNullElse(borrowed.driver(), borrowed.handle()))) {
            calls.ended().join();
            return reason == Reason.OUTAGE; // the statements of a handler are not among the calls
        }
        return true;
    }

    private void abortNow() throws SQLException {
        Connection handle = borrowed.handle();
        Connection busy = busyDriver();
        try {
            if (busy != null) {
                Abort.now(busy);
                if (!borrowed.isWrapped()) {
                    return;
                }
            }
            if (isClosing) { // only the pool knows whether the driver's connection is still the child's
                Abort.now(handle);
            } else {
                Abort.inDriver(handle);
            }
        } catch (SQLException | RuntimeException | AbstractMethodError unsupported) {
            if (!abortsBehindWrapper()) {
                throw unsupported;
            }
        }
        if (borrowed.isWrapped()) {
            abortsBehindWrapper(); // a wrapper may ignore an abort
        }
    }

    private boolean abortsBehindWrapper() throws SQLException {
        Connection real = isStillLent() ? KnownDriver.unwrapAny(borrowed.handle()) : null;
        if (real != null) {
            Abort.now(real);
        }
        return real != null;
    }

    private void reportAbort() {
        String over = key + " is over: aborting a database connection that its task still uses.";
        LoanLog.LOG.log(
                reason == Reason.OVERDUE ? Level.DEBUG : Level.WARNING,
                switch (reason) {
                    case OUTAGE ->
                        "The database is back, but a call under the key " + key
                                + " still has no answer: aborting its connection, because none is expected any more.";
                    case STOPPED -> "The time for the work under the key " + over;
                    case LOST, OVERDUE -> "This node's ownership of the key " + over;
                });
    }

    private void reportCalls() {
        for (Call call : calls.list()) {
            LoanLog.LOG.log(
                    Level.WARNING,
                    "Neither a cancel nor an abort has ended "
                            + call.target.getClass().getName() + "." + call.method
                            + "(), which the singleton " + key + " called. "
                            + (call.isInPlace
                                    ? ADVICE
                                    : "The task no longer waits for it, but the server may still carry it out."));
        }
    }
}

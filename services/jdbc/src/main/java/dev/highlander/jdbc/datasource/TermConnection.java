package dev.highlander.jdbc.datasource;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.highlander.Term;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.thread.ConnectionHook;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.DetachedCall;
import dev.highlander.jdbc.internal.connection.DetachedCall.Work;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that is <em>cut</em> when its term ends, unless it was closed before. A cut has these steps, and no step waits
 * long for the previous one:
 *
 * <ol>
 *   <li>Further calls are refused.
 *   <li>The statement is cancelled, because closing the socket alone does not stop it on the server.
 *   <li>The connection is aborted.
 *   <li>The child stops waiting for a {@link DetachedCall} that has survived these steps.
 * </ol>
 *
 * <p>A reserved run keeps its term through a failover, so it could wait for the old server for ever. Its connection is therefore also
 * cut if it has the URL of the locks, and still waits in a call from before the node has reconnected.
 */
final class TermConnection {
    /** This logger keeps the name of earlier releases, because users have configured that name. */
    static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    static final String ADVICE =
            "The task can't end while it waits there, so use TermDataSource.ofPool(dataSource) unless"
                    + " the connections are bound to a thread.";

    /**
     * How often the term is polled. Polling is needed because no stop hook runs when a child ends by itself, or loses its key
     * during an orderly stop.
     */
    private static final long LOOK_MILLIS = 50;

    /** The longest wait for a cancel. Below this limit, the wait is a tenth of the time for which the key is still certain. */
    private static final long MAX_CANCEL_MILLIS = 1_000;

    /** The least time that a cancel gets before the abort, because drivers refuse to cancel on an aborted connection. */
    private static final long MIN_CANCEL_MILLIS = 10;

    /** How long a connection may take to return to its pool before it counts as hanging. */
    private static final long GIVING_BACK_MILLIS = 100;

    /** How long a killed loop may keep a connection on which it can wait unseen, as in {@code LISTEN}. It is stuck after a second. */
    private static final long UNSEEN_CALL_MILLIS = 500;

    /** Its thread has no context class loader, because Tomcat would take it for a leak of the application while it is idle. */
    private static final ScheduledThreadPoolExecutor WATCH =
            new ScheduledThreadPoolExecutor(1, work -> Daemons.thread("highlander-connections", null, work));

    static {
        WATCH.setRemoveOnCancelPolicy(true);
        WATCH.setKeepAliveTime(DetachedCall.IDLE_MILLIS, MILLISECONDS);
        WATCH.allowCoreThreadTimeOut(true);
    }

    private enum State {
        OPEN,
        /** The child is closing the connection, which may need an answer from the server. */
        CLOSING,
        CUT,
        /** The connection no longer belongs to the term, and another thread may use it by now. */
        UNTIED
    }

    /** A call that may be waiting for the server. */
    private static final class Call {
        final Object target;
        final String method;
        final long beganNanos = System.nanoTime();
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        Call(Object target, String method) {
            this.target = target;
            this.method = method;
        }
    }

    private final Connection connection;
    private final Connection proxy;
    private final Term term;
    private final Reserver reserver;
    private final BooleanSupplier isLoopKilled;
    private final boolean detached;
    private final Set<Call> calls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean termKillSeen = new AtomicBoolean();
    private final AtomicBoolean loopKillSeen = new AtomicBoolean();
    private final List<Subscription> watches = new CopyOnWriteArrayList<>();

    /** Completes when the server has ended the statement, or when the cancel has timed out. */
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    /** Completes when the child has waited long enough for the cancel and the abort. */
    private final CompletableFuture<Boolean> givenUp = new CompletableFuture<>();

    /** Completes when the abort has returned. The cancel may still wait for the server then. */
    private final CompletableFuture<Boolean> abortReturned = new CompletableFuture<>();

    /** Completes when the cut no longer touches the connection. */
    private final CompletableFuture<Boolean> aborted = new CompletableFuture<>();

    /** Changed under the lock of this object. */
    private volatile State state = State.OPEN;

    /**
     * The time until which the key is certain. The wall clock is used because it goes on while the machine is suspended. A clock
     * step only changes how long a cancel is awaited.
     */
    private volatile long certainUntilMillis;

    private volatile @Nullable String url;
    private volatile boolean isCutByOutage;
    private volatile boolean hasHandedOutDriverObject;

    private TermConnection(Connection connection, Term term, boolean detached) {
        this.connection = connection;
        this.term = term;
        this.reserver = Reserver.of(term);
        this.isLoopKilled = term instanceof Reserver.Source source ? source.killOfCurrentLoop() : () -> false;
        this.detached = detached;
        this.proxy = JdbcProxy.of(this, connection);
    }

    /** {@code detached} tells whether calls may be made on another thread than their caller's. */
    static TermConnection of(Connection connection, Term term, boolean detached) {
        TermConnection tied = new TermConnection(connection, term, detached);
        synchronized (tied) { // so that no other thread aborts the connection before all watches are registered
            Future<?> looks =
                    WATCH.scheduleWithFixedDelay(tied::cutIfTermEnded, LOOK_MILLIS, LOOK_MILLIS, MILLISECONDS);
            tied.watches.add(() -> looks.cancel(false));
            tied.watches.add(term.onStop((ConnectionHook<StopReason>) why -> tied.cutIfTermEnded()));
            tied.watches.add(tied.reserver.afterOutage(tied::reconnected));
        }
        tied.cutIfTermEnded();
        return tied;
    }

    Connection proxy() {
        return proxy;
    }

    boolean isCut() {
        return state == State.CUT;
    }

    boolean isTied() {
        return state != State.UNTIED;
    }

    void noteDriverObject() {
        hasHandedOutDriverObject = true;
    }

    /** Detaches the connection from the term, so that the end of the term no longer cuts it. */
    synchronized void untie() {
        state = State.UNTIED;
        watches.forEach(Subscription::close);
    }

    /** Makes a call that may wait for the server. */
    Optional<Object> call(Object target, String method, Work<Optional<Object>> work) throws SQLException {
        if (!isTied()) {
            return work.run();
        }
        cutIfTermEnded();
        return await(() -> {
            Call call = begin(target, method);
            try {
                if (isCut()) { // after begin, so that a cut sees each call that gets past here
                    throw ended(null);
                }
                if (url == null
                        && target instanceof Statement
                        && reserver.jdbcUrl().isPresent()) {
                    // Not later, because a waiting call may hold the driver's locks.
                    // Not earlier, because that would make a lazy data source connect.
                    url = readUrl();
                }
                return work.run();
            } finally {
                end(call);
            }
        });
    }

    void close() throws SQLException {
        cutIfTermEnded();
        Call closing = null;
        synchronized (this) {
            if (state == State.OPEN) {
                state = State.CLOSING;
                closing = begin(connection, "close");
            }
        }
        if (closing != null) {
            giveBack(closing);
        } else if (!isTied()) {
            connection.close();
        } else if (isCut()) {
            // Never on the child's thread: a pool may roll back here, or open a replacement.
            var unused = aborted.thenCompose(done -> callsEnded()).thenRunAsync(this::discard, DetachedCall.THREADS);
            if (!detached) {
                // JTA would now roll back and give the connection to its pool, where no abort may follow it.
                CompletableFuture.anyOf(abortReturned, givenUp).join();
            }
        }
    }

    private void giveBack(Call closing) throws SQLException {
        await(() -> {
            try {
                connection.close();
                return Optional.empty();
            } finally {
                untie();
                end(closing);
            }
        });
    }

    private void discard() {
        try {
            connection.createStatement().close();
        } catch (SQLException | RuntimeException expected) {
            // This failure makes HikariCP evict the aborted connection. Otherwise the next user would get it.
        }
        Abort.closeQuietly(connection);
    }

    private Call begin(Object target, String method) {
        Call call = new Call(target, method);
        calls.add(call);
        return call;
    }

    private void end(Call call) {
        calls.remove(call);
        call.ended.complete(true);
    }

    private CompletableFuture<?> callsEnded() {
        return CompletableFuture.allOf(calls.stream().map(call -> call.ended).toArray(CompletableFuture<?>[]::new));
    }

    private Optional<Object> await(Work<Optional<Object>> work) throws SQLException {
        try {
            return detached ? DetachedCall.run(work, this::giveUp, late -> {}) : work.run();
        } catch (SQLException e) {
            // A driver reports the cancel as a transient error, which invites a retry.
            throw isCut() && !(e instanceof Ended) ? ended(e) : e;
        }
    }

    private @Nullable SQLException giveUp() {
        cutIfTermEnded();
        return givenUp.isDone() ? ended(null) : null;
    }

    SQLException ended(@Nullable SQLException cause) {
        String why = isCutByOutage
                ? "its call got no answer during an outage of the database. The run under the key " + term.key()
                        + " goes on, and may take a new connection."
                : isKilled()
                        ? "the work under the key " + term.key() + " was stopped."
                        : "this node no longer holds the key " + term.key()
                                + ", and another node may start the same work.";
        return new Ended(why, cause);
    }

    private static final class Ended extends SQLNonTransientConnectionException {
        private static final long serialVersionUID = 1;

        Ended(String why, @Nullable SQLException cause) {
            super(
                    "This connection is aborted, because "
                            + why
                            + " A statement or commit that was under way may still take effect.",
                    "08003",
                    cause);
        }
    }

    private boolean isKilled() {
        return term.isKilled() || isLoopKilled.getAsBoolean();
    }

    private void cutIfTermEnded() {
        Duration remaining = term.remaining();
        if (remaining.isZero() && !term.isHeld()) {
            cut();
        } else {
            certainUntilMillis =
                    System.currentTimeMillis() + reserver.withinLease(remaining).toMillis();
        }
        // A kill cuts only if a call is in progress. The child still has its key, so it may clean up.
        boolean isLoopJustKilled = isLoopKilled.getAsBoolean() && !loopKillSeen.getAndSet(true);
        boolean isJustKilled = term.isKilled() ? !termKillSeen.getAndSet(true) : isLoopJustKilled;
        if (isJustKilled && !calls.isEmpty()) {
            cut();
        } else if (isLoopJustKilled && hasHandedOutDriverObject) {
            var unused = WATCH.schedule(this::cut, UNSEEN_CALL_MILLIS, MILLISECONDS);
        }
    }

    private void reconnected(Duration ago) {
        long atNanos = System.nanoTime() - ago.toNanos();
        DetachedCall.THREADS.execute(() -> {
            // A call in place ends only by an abort, which this driver must not send to a new server.
            if (waitsSince(atNanos) && hasUrlOfLocks() && (detached || !Abort.killsBySessionNumber(connection))) {
                cutByOutage(atNanos);
            }
        });
    }

    private boolean waitsSince(long nanos) {
        return calls.stream().anyMatch(call -> call.beganNanos - nanos < 0);
    }

    private boolean hasUrlOfLocks() {
        return reserver.jdbcUrl()
                .filter(ofLocks -> PublicUrl.isSame(ofLocks, Objects.requireNonNullElseGet(url, this::readUrl)))
                .isPresent();
    }

    private String readUrl() {
        try {
            return Objects.requireNonNullElse(connection.getMetaData().getURL(), "");
        } catch (SQLException | RuntimeException e) {
            LOG.log(
                    Level.DEBUG,
                    "A connection does not report its URL, so Highlander can't abort it after an outage.",
                    e);
            return "";
        }
    }

    private synchronized void cutByOutage(long reconnectedNanos) {
        if (!isCut() && waitsSince(reconnectedNanos)) {
            isCutByOutage = true;
            cut();
        }
    }

    private synchronized void cut() {
        if (state != State.OPEN && state != State.CLOSING) {
            return;
        }
        boolean closing = state == State.CLOSING;
        state = State.CUT;
        long timeout = Math.min((certainUntilMillis - System.currentTimeMillis()) / 10, MAX_CANCEL_MILLIS);
        if (timeout <= 0) {
            givenUp.complete(true);
        }
        var unused = givenUp.completeOnTimeout(true, timeout + timeout / 2, MILLISECONDS);
        long beforeAbort = closing ? GIVING_BACK_MILLIS : Math.max(timeout, MIN_CANCEL_MILLIS);
        DetachedCall.THREADS.execute(() -> cancelAndAbort(closing, beforeAbort));
    }

    private void cancelAndAbort(boolean closing, long beforeAbortMillis) {
        CompletableFuture<?> abort = cancelled
                .completeOnTimeout(false, beforeAbortMillis, MILLISECONDS)
                .thenRunAsync(() -> abort(closing), DetachedCall.THREADS);
        try {
            if (closing) { // no cancel: the connection may be another user's at any moment
                var unused = callsEnded().thenRun(() -> cancelled.complete(true));
            } else {
                cancel();
            }
        } finally {
            var unused = abort.whenComplete((done, failure) -> aborted.complete(true));
        }
    }

    /** Repeats the cancel while a call is in progress, because a server ignores a cancel that arrives before the statement. */
    private void cancel() {
        try {
            do {
                if (connection.isClosed()) {
                    break; // the connection is back in its pool by another route, and may have a new user
                }
                // MySQL cancels by the number of a session, which on a new server may be somebody else's.
                Cancel.send(
                        connection,
                        isCutByOutage
                                ? List.of()
                                : calls.stream()
                                        .map(call -> call.target)
                                        .filter(Statement.class::isInstance)
                                        .map(Statement.class::cast)
                                        .toList());
                callsEnded().completeOnTimeout(null, LOOK_MILLIS, MILLISECONDS).join();
            } while (!calls.isEmpty() && !cancelled.isDone());
        } catch (SQLException | RuntimeException e) {
            LOG.log(
                    calls.isEmpty() ? Level.DEBUG : Level.WARNING,
                    "A statement of the singleton " + term.key() + " can't be cancelled. The server may go on with it.",
                    e);
        }
        cancelled.complete(true);
    }

    private void abort(boolean closing) {
        watches.forEach(Subscription::close);
        var unused = givenUp.thenRunAsync(
                this::reportCalls, CompletableFuture.delayedExecutor(LOOK_MILLIS, MILLISECONDS, DetachedCall.THREADS));
        try {
            if (isCut() && !connection.isClosed()) {
                LOG.log(
                        Level.WARNING,
                        isCutByOutage
                                ? "The database is back, but a call under the key " + term.key()
                                        + " still has no answer: aborting its connection, because that server may be gone."
                                : (isKilled()
                                                ? "The time for the work under the key "
                                                : "This node's ownership of the key ")
                                        + term.key()
                                        + " is over: aborting a database connection that its task still uses.");
                if (isCutByOutage && Abort.killsBySessionNumber(connection)) {
                    callsEnded().join(); // an idle connection is aborted without a KILL
                }
                if (closing) { // only the pool knows whether the driver's connection is still the child's
                    connection.abort(Runnable::run);
                } else {
                    Abort.inDriver(connection);
                }
            }
        } catch (SQLException | RuntimeException e) {
            LOG.log(Level.WARNING, "A connection of the singleton " + term.key() + " can't be aborted.", e);
        } finally {
            abortReturned.complete(true);
        }
    }

    private void reportCalls() {
        for (Call call : calls) {
            LOG.log(
                    Level.WARNING,
                    "Neither a cancel nor an abort has ended "
                            + call.target.getClass().getName() + "." + call.method
                            + "(), which the singleton " + term.key() + " called. "
                            + (detached
                                    ? "The task no longer waits for it, but the server may still carry it out."
                                    : ADVICE));
        }
    }
}

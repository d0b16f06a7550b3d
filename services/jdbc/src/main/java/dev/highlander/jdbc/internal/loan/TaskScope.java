package dev.highlander.jdbc.internal.loan;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.highlander.Term;
import dev.highlander.internal.database.Moment;
import dev.highlander.internal.thread.ConnectionHook;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.DriverSocket;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import javax.annotation.concurrent.GuardedBy;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The scope of a job's run, or of the loops under one key. It cuts their connections as soon as the term ends.
 *
 * <p>A reserved run keeps its term through a failover, so it could wait for the old server for ever. So {@link LateAnswer} watches each
 * call from before the node has reconnected, if its connection has the URL of the locks.
 */
public final class TaskScope extends Scope {
    /** How often the term is polled, because no stop hook runs when a child ends by itself, or loses its key during an orderly stop. */
    private static final long POLL_MILLIS = 50;

    /** The longest wait for a cancel. Below this limit, the wait is a tenth of the time for which the key is still certain. */
    private static final long MAX_CANCEL_MILLIS = 1_000;

    /** How long a killed loop may keep a connection on which it can wait unseen, as in {@code LISTEN}. It is stuck after a second. */
    private static final long UNSEEN_CALL_MILLIS = 500;

    /** Its thread has no context class loader, because Tomcat would take it for a leak of the application while it is idle. */
    private static final ScheduledThreadPoolExecutor WATCH =
            new ScheduledThreadPoolExecutor(1, work -> Daemons.thread("highlander-connections", null, work));

    /** By identity, because the terms of all runs under a key are equal. A scope leaves when a poll finds it without loans. */
    @GuardedBy("TaskScope.class")
    private static final IdentityHashMap<Term, TaskScope> OPEN = new IdentityHashMap<>();

    static {
        WATCH.setKeepAliveTime(DetachedCall.IDLE_MILLIS, MILLISECONDS);
        WATCH.allowCoreThreadTimeOut(true);
    }

    private final @Nullable String urlOfLocks;

    /** The socket that stays armed until the next poll, because the work will probably use it again before. */
    private final AtomicReference<@Nullable DriverSocket> armed = new AtomicReference<>();

    /**
     * The time until which the key is certain. The wall clock is used because it goes on while the machine is suspended. A clock step only
     * changes how long a cancel is awaited.
     */
    private volatile long certainUntilMillis;

    private TaskScope(Term term) {
        super(term);
        this.urlOfLocks = reserver.jdbcUrl().orElse(null);
    }

    static synchronized Loan open(Term term, @Nullable DataSource source) {
        TaskScope scope = OPEN.get(term);
        if (scope == null) {
            scope = new TaskScope(term);
            scope.watch();
            OPEN.put(term, scope);
        }
        Loan loan = new Loan(scope, source);
        scope.loans.add(loan);
        return loan;
    }

    /** Counts the connections of {@code pool} that the work with this term holds or awaits. */
    @SuppressWarnings("ReferenceEquality") // the same pool
    public static synchronized long countLoans(Term term, DataSource pool) {
        TaskScope scope = OPEN.get(term);
        return scope == null
                ? 0
                : scope.loans.stream().filter(loan -> loan.source() == pool).count();
    }

    private void watch() {
        noteRemainingTime();
        pollLater(List.of(
                term.onStop((ConnectionHook<StopReason>) _ -> cutAllIfDue()), reserver.afterOutage(this::reconnected)));
    }

    private void pollLater(List<Subscription> hooks) {
        var _ = WATCH.schedule(() -> poll(hooks), POLL_MILLIS, MILLISECONDS);
    }

    private void poll(List<Subscription> hooks) {
        boolean hasLeft = leaveIfEmpty(this);
        disarmNow();
        if (hasLeft) {
            hooks.forEach(Subscription::close);
        } else {
            pollLater(hooks);
            noteRemainingTime();
            cutAllIfDue();
        }
    }

    private static synchronized boolean leaveIfEmpty(TaskScope scope) {
        return scope.loans.isEmpty() && OPEN.remove(scope.term) != null;
    }

    @Override
    void disarmSoon(DriverSocket socket) {
        DriverSocket earlier = armed.getAndSet(socket);
        if (earlier != null && !earlier.equals(socket)) {
            earlier.disarm();
        }
    }

    @Override
    void disarmNow() {
        DriverSocket earlier = armed.getAndSet(null);
        if (earlier != null) {
            earlier.disarm();
        }
    }

    private void noteRemainingTime() {
        long now = System.currentTimeMillis();
        Duration remaining = term.remaining();
        if (!remaining.isZero()) {
            certainUntilMillis = now + reserver.withinLease(remaining).toMillis();
        }
    }

    private void cutAllIfDue() {
        for (Loan loan : loans) {
            cutIfDue(loan);
            DataSource source = loan.source();
            if (refuses() && source != null && loan.waitsInPlace.getAndSet(false)) {
                DetachedCall.THREADS.execute(() -> LoanLog.LOG.log(
                        Level.WARNING,
                        "The key " + term.key() + " is lost during " + PoolSettings.typeOf(source)
                                + ".getConnection(), which may ignore the interrupt. " + Cut.ADVICE));
            }
        }
    }

    @Override
    void cutIfDue(Loan loan) {
        TiedConnection connection = loan.connection();
        if (connection == null) {
            return;
        }
        boolean isTermKilled = term.isKilled();
        boolean isLoopKilled = loan.isLoopKilled.getAsBoolean();
        if (!term.isHeld()) {
            cut(connection, isTermKilled || isLoopKilled ? Cut.Reason.STOPPED : Cut.Reason.LOST);
            return;
        }
        // A kill cuts only if a call is in progress. The child still has its key, so it may clean up.
        boolean isLoopJustKilled = isLoopKilled && !loan.hasSeenLoopKill.getAndSet(true);
        boolean isJustKilled = isTermKilled ? !loan.hasSeenTermKill.getAndSet(true) : isLoopJustKilled;
        if (isJustKilled && !connection.calls.isEmpty()) {
            cut(connection, Cut.Reason.STOPPED);
        } else if (isLoopJustKilled && connection.hasHandedOutDriverObject()) {
            var _ = WATCH.schedule(() -> cut(connection, Cut.Reason.STOPPED), UNSEEN_CALL_MILLIS, MILLISECONDS);
        }
    }

    private void cut(TiedConnection connection, Cut.Reason reason) {
        connection.cut(reason, Math.min((certainUntilMillis - System.currentTimeMillis()) / 10, MAX_CANCEL_MILLIS));
    }

    private void reconnected(Duration ago) {
        long atNanos = System.nanoTime() - ago.toNanos();
        for (Loan loan : loans) {
            TiedConnection connection = loan.connection();
            if (connection == null) {
                continue;
            }
            for (Call call : connection.calls.list()) {
                if (call.beganNanos - atNanos < 0 && !call.isWatched.getAndSet(true)) {
                    DetachedCall.THREADS.execute(() -> awaitLateAnswer(connection, call));
                }
            }
        }
    }

    private void awaitLateAnswer(TiedConnection connection, Call call) {
        if (urlOfLocks != null
                && PublicUrl.isSame(urlOfLocks, connection.url(), connection.loan.source())
                // A call in place ends only by an abort, which this driver must not send to a new server.
                && (connection.route.mayDetach() || !Abort.killsBySessionNumber(connection.handle))) {
            connection.ending.isOfWatchedCall = true;
            int pid = CallSession.readPid(connection::backendPid);
            CallSession session = new CallSession(reserver, connection.loan.source(), pid, Moment.ago(call.age()));
            new LateAnswer(connection, call, session, () -> cut(connection, Cut.Reason.OUTAGE)).await();
        }
    }

    @Override
    boolean refuses() {
        return !term.isHeld();
    }

    @Override
    SQLException refusal() {
        return new SQLNonTransientConnectionException(
                (term.isKilled()
                                ? "The work under the key " + term.key() + " was stopped. End this task"
                                : "The key " + term.key()
                                        + " is lost, so another node may start the same work. End this copy")
                        + ": it gets no connection any more.",
                "08003");
    }

    /** Even HikariCP checks its dead connections one by one, for longer than a task has to stop. */
    @Override
    boolean detachesBorrow(@Nullable KnownPool pool) {
        return true;
    }

    @Override
    boolean needsProxy(@Nullable KnownPool pool) {
        return true;
    }

    @Override
    boolean followsStatements() {
        return true;
    }

    @Override
    boolean needsUrl() {
        return urlOfLocks != null;
    }
}

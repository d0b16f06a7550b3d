package dev.highlander.jdbc.internal.session;

import dev.highlander.internal.thread.Untraced;
import dev.highlander.jdbc.internal.connection.Connector;
import dev.highlander.jdbc.internal.connection.LogIns;
import dev.highlander.jdbc.internal.sql.JobTable;
import dev.highlander.jdbc.internal.sql.Problems;
import dev.highlander.jdbc.internal.sql.RefusedException;
import dev.highlander.jdbc.internal.sql.TableLocation;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The connection for the records of jobs. One caller at a time may use it.
 *
 * <p>A connection of Highlander's own is kept. One from the application's data source goes back unchanged after each call, because
 * the application and the node's next log-in may need it. The driver runs on another thread, so that no caller waits without limit.
 */
final class JobLink {
    static final Duration LIMIT = Duration.ofSeconds(10);

    private final Connector connector;
    private final Namespace namespace;
    private final String node;
    private final LogIns logIns;
    private final AtomicReference<@Nullable Kept> kept = new AtomicReference<>();
    private volatile boolean closed;

    interface Work<T> {
        T on(JobTable table) throws SQLException, RefusedException;
    }

    /** A call has failed. */
    static final class Failure extends LocksUnavailableException {
        private static final long serialVersionUID = 1;

        enum Kind {
            NO_CONNECTION,
            /** The server has refused the statement, so nothing is written. */
            REFUSED,
            /** The connection is given up, and the outcome is unknown. */
            BROKEN
        }

        final Kind kind;
        final transient Problem problem;

        Failure(Kind kind, Problem problem, @Nullable Throwable cause) {
            super(problem.toString(), cause);
            this.kind = kind;
            this.problem = problem;
        }
    }

    private record Kept(Connection connection, String incarnation, boolean isNew) {}

    JobLink(Connector connector, Namespace namespace, String node) {
        this.connector = connector;
        this.namespace = namespace;
        this.node = node;
        this.logIns = new LogIns(Time.system(), connector, node);
    }

    <T> T call(TableLocation location, Duration limit, Work<T> work) throws InterruptedException {
        if (closed) {
            throw new LocksUnavailableException("These locks are closed. Open new ones.", null);
        }
        if (connector.borrows()) {
            Connection borrowed = borrow();
            return run(borrowed, limit, () -> lend(borrowed, location, work));
        }
        Kept own = own(location);
        boolean isIntact = false;
        try {
            T result = run(own.connection, limit, () -> {
                JobTable table = new JobTable(own.connection, location, namespace);
                if (own.isNew) {
                    table.refuseReplica(connector.where());
                }
                return work.on(table);
            });
            isIntact = true;
            return result;
        } catch (Failure e) {
            isIntact = e.kind == Failure.Kind.REFUSED;
            throw e;
        } finally {
            kept.set(isIntact ? new Kept(own.connection, own.incarnation, false) : null);
            if (closed) {
                close();
            }
        }
    }

    /** A connection from before a failover may still lead to the old server, so it is not used again. */
    private Kept own(TableLocation location) throws InterruptedException {
        Kept present = kept.getAndSet(null);
        if (present != null && present.incarnation.equals(location.incarnation())) {
            return present;
        }
        if (present != null) {
            logIns.abort(present.connection);
        }
        return new Kept(logIn(logIns), location.incarnation(), true);
    }

    private Connection borrow() throws InterruptedException {
        LogIns once = new LogIns(Time.system(), connector, node);
        try {
            return logIn(once);
        } finally {
            once.giveUp();
        }
    }

    private Connection logIn(LogIns from) throws InterruptedException {
        CompletableFuture<Connection> logIn = from.next();
        try {
            return logIn.get(LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable why = Objects.requireNonNullElse(e.getCause(), e);
            throw new Failure(Failure.Kind.NO_CONNECTION, Problems.of(why, connector.where()), why);
        } catch (TimeoutException e) {
            abandon(logIn);
            throw new Failure(Failure.Kind.NO_CONNECTION, Problems.noJobConnection(connector.where(), LIMIT), e);
        } catch (InterruptedException e) {
            abandon(logIn);
            throw e;
        }
    }

    private void abandon(CompletableFuture<Connection> logIn) {
        logIn.cancel(false);
        var _ = logIn.thenAccept(logIns::abort); // it may have come just now
    }

    /** After other errors, {@link #run} aborts the connection, so that its pool drops it. */
    private <T> T lend(Connection borrowed, TableLocation location, Work<T> work)
            throws SQLException, RefusedException {
        boolean autoCommit = borrowed.getAutoCommit();
        T result;
        try {
            result = work.on(new JobTable(borrowed, location, namespace));
        } catch (RefusedException e) {
            if (Problems.keepsConnection(e.problem())) {
                giveBack(borrowed, autoCommit);
            }
            throw e;
        }
        giveBack(borrowed, autoCommit);
        return result;
    }

    private static void giveBack(Connection borrowed, boolean autoCommit) {
        try {
            borrowed.setAutoCommit(autoCommit);
            borrowed.close();
        } catch (SQLException | RuntimeException _) {
            LogIns.close(borrowed, true);
        }
    }

    private interface Call<T> {
        T run() throws SQLException, RefusedException;
    }

    /** Aborts the connection unless the call succeeds or the server refuses it. */
    private <T> T run(Connection connection, Duration limit, Call<T> call) throws InterruptedException {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean isIntact = false;
        try {
            Runnable work = () -> {
                try {
                    result.complete(call.run());
                } catch (SQLException | RefusedException | RuntimeException | LinkageError e) {
                    result.completeExceptionally(e);
                }
            };
            var _ = Time.system().fork("highlander-jdbc-jobs " + node, Untraced.of(work));
            T value = result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            isIntact = true;
            return value;
        } catch (TimeoutException e) {
            throw new Failure(Failure.Kind.BROKEN, Problems.noReply(connector.where(), limit), e);
        } catch (ExecutionException e) {
            Throwable why = Objects.requireNonNullElse(e.getCause(), e);
            if (why instanceof RefusedException refused) {
                isIntact = Problems.keepsConnection(refused.problem());
                throw new Failure(isIntact ? Failure.Kind.REFUSED : Failure.Kind.BROKEN, refused.problem(), why);
            }
            throw new Failure(Failure.Kind.BROKEN, Problems.of(why, connector.where()), why);
        } finally {
            if (!isIntact) {
                logIns.abort(connection);
            }
        }
    }

    /** Returns at once. A call that is under way closes its connection when it ends. */
    void close() {
        closed = true;
        logIns.close();
        Kept present = kept.getAndSet(null);
        if (present != null) {
            var _ = Time.system().fork("highlander-jdbc-jobs " + node, () -> LogIns.close(present.connection, false));
        }
    }
}

package dev.highlander.postgres.internal.job;

import dev.highlander.internal.access.ClosedSessions;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.protocol.LogInLimit;
import dev.highlander.postgres.internal.session.Admission;
import dev.highlander.postgres.internal.session.Connector;
import dev.highlander.postgres.internal.session.LoginRotation;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.RefusedException;
import dev.highlander.postgres.internal.session.Sql;
import dev.highlander.postgres.internal.url.ServerSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * The second connection of a node, for the records of jobs. It opens at the first call, and sends nothing between calls.
 *
 * <p>A thread of its own uses it. So a caller's wait has a limit even if the source of connections blocks, and a caller's
 * interrupt does not close the socket.
 */
public final class JobConnection implements AutoCloseable {
    /** The longest wait of a caller, who may be in line behind the other jobs of a takeover. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String READ_ONLY = "25006";
    private static final String LOCK_TIMEOUT = "55P03";
    private static final long BRIEF_LOCK_MILLIS = 10;

    /** Leaves a session behind a pooler alone, because the settings might reach other clients. */
    private static final String SET = "select set_config(s.name, w.value, false) from unnest(?::text[], ?::text[])"
            + " w(name, value) join pg_settings s on s.name = w.name where pg_backend_pid() = ?";

    private static final String STILL_COMMITS =
            "select " + Sql.asLogIn("(select pid from pg_stat_activity where pid = ? and wait_event = 'SyncRep')");

    private final Connector connector;
    private final Lease limits;
    private final LongSupplier sessions;
    private final Consumer<String> denied;
    private final boolean isVisitor;
    private final LogInLimit logInLimit;
    private final ThreadPoolExecutor worker;

    private volatile Connector.@Nullable Link link;
    private volatile boolean busy;
    private volatile boolean hasOpened;
    /** Open, except while the session of the locks needs the place of this connection in a pooler. */
    private volatile CountDownLatch gate = new CountDownLatch(0);

    private long session;
    private int backend;
    private String user = "";
    /** The time until which records count as locked. Only the thread of this connection uses it. */
    private long lockedUntil = System.nanoTime();

    /** Statements that may be sent again. {@code again} says that an earlier attempt may have had its effect. */
    interface Work<T> {
        T on(Connection connection, boolean again) throws SQLException, RefusedException;
    }

    /**
     * Opens nothing yet.
     *
     * @param lease decides the time limits, which are never shorter than those of the default lease
     * @param sessions changes with each session of the node's locks. This connection follows, because that may be on a new primary
     * @param denied gets the user of this connection if that lacks a right, or no longer exists
     */
    public JobConnection(
            Connector connector, String name, Lease lease, LongSupplier sessions, Consumer<String> denied) {
        this(connector, name, lease, sessions, denied, false);
    }

    /** For a program that is not a node. */
    JobConnection(Connector connector, String name, Lease lease) {
        this(connector, name, lease, () -> 0, _ -> {}, true);
    }

    private JobConnection(
            Connector connector,
            String name,
            Lease lease,
            LongSupplier sessions,
            Consumer<String> denied,
            boolean isVisitor) {
        this.isVisitor = isVisitor;
        this.connector = connector.forVisitor(name);
        this.limits = lease.nanos() > Lease.DEFAULT.nanos() ? lease : Lease.DEFAULT;
        this.sessions = sessions;
        this.denied = denied;
        this.logInLimit = new LogInLimit(limits);
        this.worker = Daemons.pool(
                1,
                Duration.ofMinutes(1),
                work -> Daemons.thread(name, JobConnection.class.getClassLoader(), Untraced.of(work)));
    }

    /** How long a statement may wait for another session's lock. */
    long lockMillis() {
        return limits.replyLimit() / 2_000_000;
    }

    /**
     * Like {@link #lockMillis}, for the write of one record. All jobs of the node wait behind such a write, so once a statement has timed
     * out, the others hardly wait for a lock. Otherwise twenty locked rows would keep this connection busy for 30 s in each round.
     */
    long recordLockMillis() {
        return System.nanoTime() - lockedUntil < 0 ? BRIEF_LOCK_MILLIS : lockMillis();
    }

    /** Whether this connection is still wanted, and has never worked. */
    boolean awaitsFirstOpening() {
        return !hasOpened && !worker.isShutdown();
    }

    <T> T ask(Work<T> work) {
        Future<T> answer;
        try {
            answer = worker.submit(() -> {
                busy = true;
                try {
                    return carryOut(work);
                } catch (SQLException | RefusedException e) {
                    if (link != null && LoginRotation.isDenial(e)) {
                        denied.accept(user);
                    }
                    throw e;
                } finally {
                    busy = false;
                }
            });
        } catch (RejectedExecutionException e) {
            throw closed(e);
        }
        try {
            return answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw worker.isShutdown()
                    ? closed(cause)
                    : new LocksUnavailableException(
                            Problems.behind(cause, connector.where()).toString(), cause);
        } catch (CancellationException e) {
            throw closed(e);
        } catch (TimeoutException e) {
            throw new LocksUnavailableException(
                    "Postgres at " + connector.where() + " has not answered about the records of jobs within "
                            + TIMEOUT.toSeconds()
                            + " s. Check the server, and that this node gets a second connection.",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksUnavailableException("The wait for the records of jobs was interrupted.", e);
        } finally {
            if (answer.cancel(false)) {
                worker.purge();
            }
        }
    }

    private static LocksUnavailableException closed(Throwable cause) {
        return new LocksUnavailableException(
                "These locks are closed. Open new ones to use the records of jobs.", cause);
    }

    /** A connection may have died while it was idle, so only the failure of a new one counts. */
    private <T> T carryOut(Work<T> work) throws Exception {
        if (session != sessions.getAsLong()) {
            drop();
        }
        Connector.Link used = link;
        if (used != null) {
            try {
                return attempt(used, work, false);
            } catch (SQLException e) {
                if (link != null || worker.isShutdown()) {
                    throw e;
                }
            }
        }
        return attempt(connect(), work, used != null);
    }

    private <T> T attempt(Connector.Link on, Work<T> work, boolean again) throws SQLException, RefusedException {
        try {
            return work.on(on.connection(), again);
        } catch (RefusedException e) {
            if (e.getCause() instanceof SQLException cause && READ_ONLY.equals(cause.getSQLState())) {
                drop(); // the server may have been replaced
            } else if (e.getCause() instanceof SQLException cause && LOCK_TIMEOUT.equals(cause.getSQLState())) {
                lockedUntil = System.nanoTime() + limits.nanos();
            }
            throw e;
        } catch (SQLException e) {
            if (Problems.isOfConnection(e)) {
                drop();
            }
            throw e;
        }
    }

    private Connector.Link connect() throws Exception {
        // A node does not wait for a place, because the session of its locks may need that place.
        Connector.Link made = isVisitor ? ClosedSessions.outwait(this::logIn, Problems::isAtConnectionLimit) : logIn();
        try {
            if (worker.isShutdown()) {
                throw new CancellationException();
            }
            prepare(made.connection());
            hasOpened = true;
            return made;
        } catch (Throwable t) {
            drop();
            throw t;
        }
    }

    private Connector.Link logIn() throws Exception {
        while (true) {
            gate.await();
            session = sessions.getAsLong();
            Connector.Link made = connector.connectWithin(logInLimit, System::nanoTime);
            if (keep(made)) {
                return made;
            }
            made.discard();
        }
    }

    private synchronized boolean keep(Connector.Link made) {
        link = gate.getCount() == 0 ? made : null;
        return link != null;
    }

    /** Closes the connection, and lets calls wait until the result is closed. A call that is under way sees a broken connection. */
    synchronized Subscription makeRoom() {
        CountDownLatch closed = new CountDownLatch(1);
        gate = closed;
        drop();
        return closed::countDown;
    }

    private void prepare(Connection connection) throws Exception {
        connection.setNetworkTimeout(Runnable::run, (int) (limits.replyLimit() / 1_000_000));
        Admission.admitWriter(connection, connector);
        // The server keeps a session that waits for a standby. Each further write would leave another one behind.
        if (backend != 0 && Query.one(connection, STILL_COMMITS, backend) != null) {
            throw new RefusedException(new Problem(
                    "STANDBY_AWAY",
                    "An earlier write of a job's record still waits for a synchronous standby.",
                    "Bring the standby back, or remove it from synchronous_standby_names."));
        }
        user = LoginRotation.userOf(connection);
        backend = connection.unwrap(PGConnection.class).getBackendPID();
        Map<String, String> settings = ServerSettings.useful(limits);
        settings.remove("client_connection_check_interval"); // some platforms refuse it
        settings.put("idle_session_timeout", "0");
        settings.put("statement_timeout", "0");
        settings.put("transaction_timeout", Long.toString(limits.length().toMillis()));
        settings.put("default_transaction_isolation", "read committed");
        Query.texts(
                connection,
                SET,
                connection.createArrayOf("text", settings.keySet().toArray()),
                connection.createArrayOf("text", settings.values().toArray()),
                backend);
    }

    private void drop() {
        Connector.Link present = link;
        link = null;
        if (present != null) {
            present.abort();
        }
    }

    /** Does not wait for the server. Calls that are under way fail. */
    @Override
    public void close() {
        for (Runnable waiting : worker.shutdownNow()) {
            ((Future<?>) waiting).cancel(false);
        }
        connector.cancel();
        Connector.Link present = link;
        if (!busy && present != null) {
            present.discard(); // otherwise the server logs a broken connection
        }
        drop();
    }
}

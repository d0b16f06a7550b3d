package dev.highlander.jdbc.internal.loan;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.connection.SessionAsker;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of a connection, as of its latest call. Questions about it use the connection of the locks, because after an outage the
 * application's pool may be full or dead. Only if the locks have another role, which lacks the rights, is the pool used too.
 *
 * <p>The questions block, and return null if the node is disconnected.
 */
final class CallSession {
    private static final long POOL_WAIT_MILLIS = 1_000;

    private final Reserver reserver;
    private final @Nullable DataSource pool;
    private final int pid;
    private final Moment call;
    private final AtomicBoolean hasLoggedEnd = new AtomicBoolean();

    /** At most one question about the state waits for the pool. */
    private volatile CompletableFuture<@Nullable Answer> ofPool = CompletableFuture.completedFuture(Answer.UNKNOWN);

    CallSession(Reserver reserver, @Nullable DataSource pool, int pid, Moment call) {
        this.reserver = reserver;
        this.pool = pool;
        this.pid = pid;
        this.call = call;
    }

    /** Reads the number on another thread, because a waiting call may hold a lock that a pool's {@code unwrap} needs. */
    static int readPid(IntSupplier connection) {
        return CompletableFuture.supplyAsync(connection::getAsInt, DetachedCall.THREADS)
                .completeOnTimeout(SessionQuestion.NO_PID, POOL_WAIT_MILLIS, MILLISECONDS)
                .join();
    }

    @Nullable
    Answer ask() {
        SessionQuestion question = new SessionQuestion.State(pid, call);
        Answer answer = askLocks(question);
        DataSource source = pool;
        if (answer != Answer.FORBIDDEN || source == null) {
            return answer;
        }
        if (ofPool.isDone()) {
            ofPool = CompletableFuture.supplyAsync(() -> askThrough(source, question), DetachedCall.THREADS);
        }
        return ofPool.copy()
                .completeOnTimeout(answer, POOL_WAIT_MILLIS, MILLISECONDS)
                .join();
    }

    boolean reachesServer() {
        return askLocks(new SessionQuestion.State(pid, call)) != null;
    }

    /** Terminates the session, unless it may be a stranger's. See {@link SessionQuestion.End}. */
    @Nullable
    Answer end(OptionalLong link, Moment borrow, Moment abort, boolean needsSimpleQuery) {
        SessionQuestion question = new SessionQuestion.End(pid, link, call, borrow, abort, needsSimpleQuery);
        Answer answer = askLocks(question);
        if (answer == Answer.FORBIDDEN && pool != null) {
            answer = askThrough(pool, question);
        }
        if (answer == Answer.SILENT && !hasLoggedEnd.getAndSet(true)) {
            LoanLog.LOG.log(
                    Level.INFO,
                    "Ending the session " + pid
                            + " on the server, because this node has given its connection up after an outage.");
        }
        return answer;
    }

    private @Nullable Answer askLocks(SessionQuestion question) {
        try {
            return reserver.askAboutSession(question);
        } catch (RuntimeException _) {
            return null; // the lock service reports its own outage
        }
    }

    /** Asks the locks again after the borrow, which may have lasted through a failover that only they can recognize. */
    private @Nullable Answer askThrough(DataSource source, SessionQuestion question) {
        try (Connection other = source.getConnection()) {
            try {
                Answer answer = askLocks(question);
                return answer == Answer.FORBIDDEN ? question.askPostgres(new SessionAsker(other)) : answer;
            } finally {
                if (!other.getAutoCommit()) {
                    other.rollback();
                }
            }
        } catch (SQLException | RuntimeException e) {
            LoanLog.LOG.log(Level.DEBUG, "The application's pool can't be asked about a session.", e);
            return Answer.FORBIDDEN;
        }
    }
}

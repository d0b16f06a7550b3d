package dev.highlander.jdbc.internal.loan;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.shared.SessionQuestion;
import dev.highlander.internal.shared.SessionQuestion.Answer;
import dev.highlander.jdbc.internal.connection.SessionAsker;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of a waiting call. Questions about it use the connection of the locks, because after an outage the application's pool
 * may be full or dead. Only if the locks have another role, which lacks the rights, is the pool used too.
 */
final class CallSession {
    private static final long POOL_WAIT_MILLIS = 1_000;

    private final Reserver reserver;
    private final @Nullable DataSource pool;
    private final Call call;

    /** Read on another thread, because the waiting call may hold a lock that a pool's {@code unwrap} needs. */
    private final CompletableFuture<Integer> pid;

    /** At most one question waits for the pool. */
    private volatile CompletableFuture<Answer> ofPool = CompletableFuture.completedFuture(Answer.UNKNOWN);

    CallSession(Reserver reserver, TiedConnection connection, Call call) {
        this.reserver = reserver;
        this.pool = connection.loan.source();
        this.call = call;
        this.pid = CompletableFuture.supplyAsync(connection::backendPid, DetachedCall.THREADS)
                .completeOnTimeout(SessionQuestion.NO_PID, POOL_WAIT_MILLIS, MILLISECONDS);
    }

    boolean hasPid() {
        return pid.join() != SessionQuestion.NO_PID;
    }

    /** Blocks. Returns null if the node is disconnected. */
    @Nullable
    Answer ask(boolean ends) {
        Answer answer;
        try {
            answer = reserver.askAboutSession(question(ends));
        } catch (RuntimeException e) {
            return null; // the lock service reports its own outage
        }
        DataSource source = pool;
        if (answer != Answer.FORBIDDEN || source == null) {
            return answer;
        }
        if (ofPool.isDone()) {
            ofPool = CompletableFuture.supplyAsync(() -> askThrough(source, ends), DetachedCall.THREADS);
        }
        return ofPool.copy()
                .completeOnTimeout(answer, POOL_WAIT_MILLIS, MILLISECONDS)
                .join();
    }

    private SessionQuestion question(boolean ends) {
        return new SessionQuestion(pid.join(), call.age(), ends);
    }

    private Answer askThrough(DataSource source, boolean ends) {
        try (Connection other = source.getConnection()) {
            try {
                return SessionAsker.ask(other, question(ends));
            } finally {
                if (!other.getAutoCommit()) {
                    other.rollback();
                }
            }
        } catch (SQLException | RuntimeException e) {
            LoanLog.LOG.log(Level.DEBUG, "The application's pool can't be asked about a session that waits.", e);
            return Answer.FORBIDDEN;
        }
    }
}

package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.database.Moment;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.internal.reservation.AbortedSessions;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.BackendPid;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Hands the session of one connection to the node's {@link AbortedSessions}, once that connection can't return to its pool any more. */
final class SessionEnding {
    private record Noted(Connection driver, String url, int pid, Moment abort) {}

    private final long borrowedNanos = System.nanoTime();
    private final AtomicBoolean hasBegun = new AtomicBoolean();
    private final Reserver reserver;
    private final Calls calls;
    private final Supplier<OptionalLong> link;
    private volatile @Nullable Noted noted;

    /** If so, the session is ended even without a simple query, because the run goes on and would hang on its own rows. */
    volatile boolean isOfWatchedCall;

    SessionEnding(Reserver reserver, Calls calls, Supplier<OptionalLong> link) {
        this.reserver = reserver;
        this.calls = calls;
        this.link = link;
    }

    /** Call this just before the abort, after which the driver names neither its URL nor its session. It takes no lock for them. */
    void noteSession(Borrowed borrowed) {
        if (!reserver.jdbcUrl().orElse("").contains(":postgresql:") || borrowed.hidesSession()) {
            return;
        }
        try {
            Connection known = borrowed.driver();
            Connection driver = KnownDriver.POSTGRES.unwrap(known != null ? known : Abort.driverOf(borrowed.handle()));
            if (driver != null && !driver.isClosed()) {
                noted = new Noted(driver, driver.getMetaData().getURL(), BackendPid.of(driver), Moment.now());
            }
        } catch (SQLException | RuntimeException e) {
            LoanLog.LOG.log(
                    Level.DEBUG, "A connection does not name its session, so that can't be ended after an outage.", e);
        }
    }

    /** Call this after the abort, on a thread that may block for as long as the outage lasts. */
    void endNotedSession(@Nullable DataSource pool) {
        Noted session = noted;
        if (session != null
                && Abort.hasClosed(session.driver)
                && !BackendPid.mayBeOfStandby(session.url)
                && PublicUrl.isSame(reserver.jdbcUrl().orElse(""), session.url, pool)) {
            end(new CallSession(reserver, pool, session.pid, Moment.ago(calls.ageOfLatest())), session.abort);
        }
    }

    /** Blocks, and returns whether the session is gone. Only the first call does anything. */
    boolean end(CallSession session, Moment abort) {
        Moment borrow = Moment.ago(Duration.ofNanos(System.nanoTime() - borrowedNanos));
        return !hasBegun.getAndSet(true)
                && reserver.endSession(new Aborted(session, link.get(), borrow, abort, !isOfWatchedCall));
    }

    private record Aborted(
            CallSession session, OptionalLong link, Moment borrow, Moment abort, boolean needsSimpleQuery)
            implements AbortedSessions.Session {
        @Override
        public boolean reachesServer() {
            return session.reachesServer();
        }

        @Override
        public @Nullable Answer end() {
            return session.end(link, borrow, abort, needsSimpleQuery);
        }
    }
}

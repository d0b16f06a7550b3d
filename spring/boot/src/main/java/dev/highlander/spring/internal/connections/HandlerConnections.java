package dev.highlander.spring.internal.connections;

import dev.highlander.Term;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.DetachedCall;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The connections that one consumer thread or poll has borrowed. HikariCP's are not wrapped, so a healthy application sees no change. */
final class HandlerConnections {
    private final Thread thread = Thread.currentThread();
    private final Term term;
    private final boolean mayBeCut;
    private final BooleanSupplier isRefusing;
    private final boolean keepsInterrupt;
    private final Deque<Loan> loans = new ConcurrentLinkedDeque<>();

    /** The data sources whose {@code getConnection} is in progress, from the outermost to the innermost. */
    @GuardedBy("this")
    private final List<DataSource> asked = new ArrayList<>();

    @GuardedBy("this")
    private boolean hasInterrupted;

    HandlerConnections(Term term, boolean mayBeCut, BooleanSupplier isRefusing, boolean keepsInterrupt) {
        this.term = term;
        this.mayBeCut = mayBeCut;
        this.isRefusing = isRefusing;
        this.keepsInterrupt = keepsInterrupt;
    }

    /** Runs {@code request}, which calls {@code source}. */
    Connection borrow(DataSource source, DetachedCall.Work<Connection> request) throws SQLException {
        begin(source);
        Connection taken = null;
        boolean isAllowed;
        try {
            taken = take(ClassUtils.getUserClass(source), request);
        } finally {
            isAllowed = end(taken);
        }
        if (!isAllowed) {
            Connection late = taken;
            fork(() -> Abort.closeQuietly(late));
            throw refusal();
        }
        return taken;
    }

    /** Only HikariCP limits its check of a connection by default. In another pool, a wait from before the loss could last for ever. */
    private Connection take(Class<?> type, DetachedCall.Work<Connection> request) throws SQLException {
        boolean isHikari = PoolWait.isHikari(type);
        if (!mayBeCut || !TermDataSource.isKnownPool(type) || (isHikari && term.isHeld())) {
            return request.run();
        }
        Connection taken = DetachedCall.run(request, this::refusalIfDue, Abort::closeQuietly);
        return PoolWait.isPool(type) && !isHikari ? DetachedHandle.of(taken, this) : taken;
    }

    private synchronized void begin(DataSource source) throws SQLException {
        if (isRefusing.getAsBoolean()) {
            throw refusal();
        }
        if (asked.isEmpty()) {
            loans.removeIf(Loan::endIfClosed);
            loans.addLast(new Loan(source));
        } else {
            loans.getLast().passTo(source);
        }
        asked.add(source);
    }

    /** Notes only the outermost connection, because a pool shares those that it takes from the data source behind it. */
    private synchronized boolean end(@Nullable Connection taken) {
        asked.remove(asked.size() - 1);
        if (!asked.isEmpty()) {
            return true;
        }
        if (hasInterrupted && !keepsInterrupt) {
            hasInterrupted = false;
            Thread.interrupted(); // it must not end a wait for anything else, such as a worker
        }
        if (taken == null || isRefusing.getAsBoolean()) {
            loans.getLast().end();
            return taken == null;
        }
        // A pool may lend the same object again.
        loans().filter(each -> each.connection().orElse(null) == taken).forEach(Loan::end);
        loans.getLast().grant(taken);
        return true;
    }

    /** Does not block. */
    Stream<Loan> loans() {
        return loans.stream();
    }

    /** Each abort gets a thread, because it may wait for the server. */
    synchronized void cut() {
        loans().flatMap(each -> each.connection().stream()).forEach(connection -> fork(() -> abort(connection)));
        asked.forEach(pool -> fork(() -> PoolWait.shorten(pool)));
        if (!asked.isEmpty()) {
            hasInterrupted = true;
            thread.interrupt();
        }
    }

    void abort(Connection connection) {
        try {
            if (!connection.isClosed() && !Abort.killsBySessionNumber(connection)) {
                Abort.inDriver(connection);
            }
        } catch (SQLException | RuntimeException e) {
            HandlerCutOff.LOG.log(
                    Level.WARNING, "A connection of the singleton " + term.key() + " can't be aborted.", e);
        }
    }

    @Nullable
    SQLException refusalIfDue() {
        return isRefusing.getAsBoolean() ? refusal() : null;
    }

    private SQLException refusal() {
        return new SQLNonTransientConnectionException(
                "The key " + term.key()
                        + " is lost, and the time to stop is over. End this handler: it gets no connection any more.",
                "08003");
    }

    private static void fork(Runnable work) {
        Daemons.shared("highlander-cut-off", work).start();
    }
}

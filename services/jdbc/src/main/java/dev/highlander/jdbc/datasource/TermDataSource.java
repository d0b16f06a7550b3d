package dev.highlander.jdbc.datasource;

import dev.highlander.Term;
import dev.highlander.internal.thread.ConnectionHook;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.Borrower;
import dev.highlander.jdbc.internal.connection.DetachedCall;
import dev.highlander.jdbc.internal.connection.DetachedCall.Work;
import dev.highlander.jdbc.internal.connection.Detaching;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.io.PrintWriter;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Logger;
import javax.sql.DataSource;

/**
 * A data source whose connections end with the term of the singleton that uses them.
 *
 * <p>A thread that waits for a database ignores interrupts. If the database freezes, a singleton loses its key but its child
 * can't end. The JVM is then halted before another node starts a copy. This wrapper cancels the statement and aborts the
 * connection as soon as the term ends, so the child gets an exception and ends. The child gets no new connection.
 *
 * <pre>{@code
 * DataSource database = TermDataSource.of(pool);
 * highlander.run("relay", term -> relay(database, term));
 * }</pre>
 *
 * <p>A job's run can {@linkplain dev.highlander.Highlander#outlast outlast} a failover. If the locks have the same URL, a call that still
 * waits when the node has reconnected is aborted too. That run may take a new connection.
 *
 * <p>The wrapper affects only connections that the {@linkplain Term#current() child's own threads} take, and those of listeners and
 * pollers in Spring Boot. No connection needs a {@code socketTimeout}.
 */
public final class TermDataSource implements DataSource {
    /** Agroal is left out, because under JTA it binds a connection to the transaction of a thread. */
    private static final Set<String> KNOWN = Set.of(
            "com.zaxxer.hikari.HikariDataSource",
            "org.apache.tomcat.jdbc.pool.DataSource",
            "org.apache.commons.dbcp2.BasicDataSource",
            "org.apache.tomcat.dbcp.dbcp2.BasicDataSource",
            "com.mchange.v2.c3p0.ComboPooledDataSource",
            "org.postgresql.ds.PGSimpleDataSource");

    /** The connections that inner data sources have tied to a term while this thread takes a connection from an outer one. */
    private static final ThreadLocal<List<TermConnection>> INNER = new ThreadLocal<>();

    private final DataSource source;
    private final boolean isPool;

    private TermDataSource(DataSource source, boolean isPool) {
        this.source = source;
        this.isPool = isPool;
    }

    /**
     * Takes connections from {@code source}, which you must still close yourself. For a {@linkplain #isKnownPool known pool},
     * this is {@link #ofPool}. Any other source is called on the child's thread, so the child ends only if the abort ends its
     * call.
     */
    public static DataSource of(DataSource source) {
        Objects.requireNonNull(source, "source");
        return new TermDataSource(source, isKnownPool(source.getClass()));
    }

    /**
     * Like {@link #of}, for a source whose connections are not bound to a thread, which rules out JTA. Calls that may wait for
     * the database are made on another thread. So a child stops waiting when its term ends, whatever pool and driver do.
     */
    public static DataSource ofPool(DataSource pool) {
        return new TermDataSource(Objects.requireNonNull(pool, "pool"), true);
    }

    /**
     * Whether {@link #of} treats a data source of this class as {@link #ofPool} does. True for HikariCP, Tomcat's pool, DBCP and
     * Tomcat's copy of it, c3p0 and {@code PGSimpleDataSource}. False for their subclasses, which may choose a connection by the current
     * thread.
     */
    public static boolean isKnownPool(Class<?> type) {
        return KNOWN.contains(type.getName());
    }

    /**
     * Ties a connection to the term of the current thread, for frameworks that can't replace a data source by another one.
     * Returns {@code connection} itself on a thread that belongs to no singleton. Calls stay on their caller's thread.
     *
     * @throws SQLException if the term has ended; the connection is then closed
     */
    public static Connection tie(Connection connection) throws SQLException {
        Optional<Term> term = Term.current();
        return term.isEmpty() ? connection : tie(connection, term.get(), false);
    }

    private static Connection tie(Connection connection, Term term, boolean detached) throws SQLException {
        if (!term.isHeld()) {
            DetachedCall.THREADS.execute(() -> Abort.closeQuietly(connection));
            throw over(term);
        }
        TermConnection tied =
                JdbcProxy.owner(connection).orElseGet(() -> TermConnection.of(connection, term, detached));
        List<TermConnection> inner = INNER.get();
        if (inner != null) {
            inner.add(tied);
        }
        return tied.proxy();
    }

    private static SQLException over(Term term) {
        return new SQLNonTransientConnectionException(
                (term.isKilled()
                                ? "The work under the key " + term.key() + " was stopped. End this task"
                                : "The key " + term.key()
                                        + " is lost, so another node may start the same work. End this copy")
                        + ": it gets no connection any more.",
                "08003");
    }

    @Override
    public Connection getConnection() throws SQLException {
        return take(source::getConnection);
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return take(() -> source.getConnection(user, password));
    }

    private Connection take(Work<Connection> request) throws SQLException {
        Term term = Term.current().orElse(null);
        if (term == null) {
            Borrower handler = Borrower.OF_THREAD.get();
            return handler == null ? request.run() : handler.borrow(source, request);
        }
        if (!term.isHeld()) {
            throw over(term);
        }
        Connection connection = isPool
                ? DetachedCall.run(request, () -> term.isHeld() ? null : over(term), Abort::closeQuietly)
                : takeHere(request, term);
        return tie(connection, term, isPool);
    }

    /**
     * Takes a connection on the caller's thread. The source may open connections through another {@code TermDataSource}. Only
     * the returned connection stays tied, because a pool shares the other connections among all threads.
     */
    private Connection takeHere(Work<Connection> request, Term term) throws SQLException {
        List<TermConnection> outer = INNER.get();
        List<TermConnection> inner = new ArrayList<>();
        Subscription hook = term.onStop((ConnectionHook<StopReason>) why -> {
            if (!term.isHeld()) {
                TermConnection.LOG.log(
                        Level.WARNING,
                        "The key " + term.key() + " is lost during "
                                + PoolSettings.typeOf(source) + ".getConnection(), which may ignore the interrupt. "
                                + TermConnection.ADVICE);
            }
        });
        INNER.set(inner);
        try {
            Connection taken = request.run();
            JdbcProxy.owner(taken).ifPresent(inner::remove);
            return taken;
        } finally {
            hook.close();
            INNER.set(outer);
            inner.forEach(TermConnection::untie);
        }
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return (isPool && type == Detaching.class)
                || type.isInstance(this)
                || type.isInstance(source)
                || source.isWrapperFor(type);
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        return type.isInstance(source) ? type.cast(source) : source.unwrap(type);
    }

    @Override
    public PrintWriter getLogWriter() throws SQLException {
        return source.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        source.setLogWriter(out);
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        source.setLoginTimeout(seconds);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return source.getLoginTimeout();
    }

    @Override
    public Logger getParentLogger() throws java.sql.SQLFeatureNotSupportedException {
        return source.getParentLogger();
    }
}

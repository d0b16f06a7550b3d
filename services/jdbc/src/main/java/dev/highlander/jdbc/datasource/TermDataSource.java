package dev.highlander.jdbc.datasource;

import dev.highlander.Term;
import dev.highlander.jdbc.internal.loan.Detaching;
import dev.highlander.jdbc.internal.loan.KnownPool;
import dev.highlander.jdbc.internal.loan.Lender;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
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
 * <p>A job's run can {@linkplain dev.highlander.Highlander#outlast outlast} a failover. If the locks have the same URL, a call from
 * before the reconnect is aborted too, once its answer can no longer come. That run may take a new connection.
 *
 * <p>The wrapper affects only connections that the {@linkplain Term#current() child's own threads} take, and those of listeners and
 * pollers in Spring Boot. No connection needs a {@code socketTimeout}.
 */
public final class TermDataSource implements DataSource {
    private final DataSource source;
    private final Lender lender;

    private TermDataSource(DataSource source, boolean isSameForAllThreads, boolean isFenced) {
        this.source = source;
        this.lender = new Lender(source, KnownPool.of(source.getClass()), isSameForAllThreads, isFenced);
    }

    /**
     * Takes connections from {@code source}, which you must still close yourself. On a {@linkplain #isKnownPool known pool}, a call is
     * made on another thread if nothing else could end it.
     *
     * <p>Code that may depend on its thread is called on the child's thread, so the child ends only if the abort ends its call. That applies
     * to any other source, to a pool with a hook of the application, and to a driver that wraps another.
     */
    public static DataSource of(DataSource source) {
        return new TermDataSource(Objects.requireNonNull(source, "source"), false, false);
    }

    /**
     * Like {@link #of}, for a source in which nothing depends on its thread, which rules out JTA. All calls that may wait for the database
     * are made on another thread. That is slower, but a child stops waiting when its term ends, whatever pool and driver do.
     */
    public static DataSource ofPool(DataSource pool) {
        return Objects.requireNonNull(pool, "pool") instanceof TermDataSource tied
                ? new TermDataSource(tied.source, true, tied.lender.isFenced())
                : new TermDataSource(pool, true, false);
    }

    /**
     * Like {@link #of}, and also fences transactions on Postgres. Before its first statement, each term ends the transactions that earlier
     * terms of its key have left open, so these can neither commit late nor block it. That costs a round trip in each transaction.
     *
     * <p>All nodes must use this method. It does not cover autocommit, {@code BEGIN} and {@code COMMIT} as SQL, or threads without a term.
     * Deployments that share a database need distinct namespaces. On another database, or if the lock service allows two copies, a
     * warning says that the fence is off.
     *
     * @param source a pool, or the result of {@link #of} or {@link #ofPool}
     */
    public static DataSource fenced(DataSource source) {
        return Objects.requireNonNull(source, "source") instanceof TermDataSource tied
                ? new TermDataSource(tied.source, tied.lender.isSameForAllThreads(), true)
                : new TermDataSource(source, false, true);
    }

    /**
     * Whether {@link #of} may call a data source of this class on another thread. True for HikariCP, Tomcat's pool, DBCP and
     * Tomcat's copy of it, c3p0 and {@code PGSimpleDataSource}. False for their subclasses, which may choose a connection by the current
     * thread.
     */
    public static boolean isKnownPool(Class<?> type) {
        return KnownPool.of(type) != null;
    }

    /**
     * Ties a connection to the term of the current thread, for frameworks that can't replace a data source by another one.
     * Returns {@code connection} itself on a thread that belongs to no singleton. Calls stay on their caller's thread.
     *
     * @throws SQLException if the term has ended; the connection is then closed
     */
    public static Connection tie(Connection connection) throws SQLException {
        Optional<Term> term = Term.current();
        return term.isEmpty() ? connection : Lender.tie(connection, term.get());
    }

    @Override
    public Connection getConnection() throws SQLException {
        return lender.lend(source::getConnection);
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return lender.lend(() -> source.getConnection(user, password));
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return (type == Detaching.class && (lender.pool() != null || lender.isSameForAllThreads()))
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

package dev.highlander.jdbc.datasource;

import dev.highlander.Term;
import dev.highlander.internal.singleton.TermFence.Mode;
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
 * <p>On Postgres, MySQL and MariaDB, the wrapper also <em>fences</em> the work. An aborted commit is not sent any more, and before its first
 * statement, each term ends the sessions in which earlier terms of its key have left work. So these can neither commit late nor block it.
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

    private TermDataSource(DataSource source, boolean isSameForAllThreads, Mode fence) {
        this.source = source;
        this.lender = new Lender(source, KnownPool.of(source.getClass()), isSameForAllThreads, fence, false);
    }

    /**
     * Takes connections from {@code source}, which you must still close yourself. On a {@linkplain #isKnownPool known pool}, a call is
     * made on another thread only if closing the driver's socket could not end it.
     *
     * <p>Code that may depend on its thread is called on the child's thread, so the child ends only if the abort ends its call. That applies
     * to any other source, to a pool with a hook of the application, and to a driver that wraps another.
     */
    public static DataSource of(DataSource source) {
        return new TermDataSource(Objects.requireNonNull(source, "source"), false, Mode.DEFAULT);
    }

    /**
     * Like {@link #of}, for a source in which nothing depends on its thread, which rules out JTA. All calls that may wait for the database
     * are made on another thread. That is slower, but a child stops waiting when its term ends, whatever pool and driver do.
     */
    public static DataSource ofPool(DataSource pool) {
        return Objects.requireNonNull(pool, "pool") instanceof TermDataSource tied
                ? new TermDataSource(tied.source, true, tied.lender.fence())
                : new TermDataSource(pool, true, Mode.DEFAULT);
    }

    /**
     * Like {@link #of}, with a strict fence. The work waits for an earlier transaction that it can't end, and a warning names each data
     * source on which the fence is off. It also ends the sessions of other nodes if the lock store has no identity, as with peers.
     *
     * <p>All nodes must use this method, and deployments that share a database need distinct namespaces. It costs a round trip in each
     * transaction.
     *
     * @param source a pool, or the result of {@link #of} or {@link #ofPool}
     */
    public static DataSource fenced(DataSource source) {
        return with(Mode.STRICT, source);
    }

    /**
     * Like {@link #of}, without the fence. Its connections get no marks and no resets, so an earlier copy's commit can arrive late.
     *
     * @param source a pool, or the result of {@link #of} or {@link #ofPool}
     */
    public static DataSource unfenced(DataSource source) {
        return with(Mode.OFF, source);
    }

    private static DataSource with(Mode fence, DataSource source) {
        return Objects.requireNonNull(source, "source") instanceof TermDataSource tied
                ? new TermDataSource(tied.source, tied.lender.isSameForAllThreads(), fence)
                : new TermDataSource(source, false, fence);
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

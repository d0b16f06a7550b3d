package dev.highlander.postgres;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;

/**
 * A data source whose connections end with the term of the singleton that uses them.
 *
 * @deprecated Import {@link dev.highlander.jdbc.datasource.TermDataSource}, which has the same methods and needs no Postgres.
 */
@Deprecated(since = "0.3.0")
public final class TermDataSource implements DataSource {
    private final DataSource delegate;

    private TermDataSource(DataSource delegate) {
        this.delegate = delegate;
    }

    /** See {@link dev.highlander.jdbc.datasource.TermDataSource#of}. */
    public static DataSource of(DataSource source) {
        return new TermDataSource(dev.highlander.jdbc.datasource.TermDataSource.of(source));
    }

    /** See {@link dev.highlander.jdbc.datasource.TermDataSource#ofPool}. */
    public static DataSource ofPool(DataSource pool) {
        return new TermDataSource(dev.highlander.jdbc.datasource.TermDataSource.ofPool(pool));
    }

    /** See {@link dev.highlander.jdbc.datasource.TermDataSource#tie}. */
    public static Connection tie(Connection connection) throws SQLException {
        return dev.highlander.jdbc.datasource.TermDataSource.tie(connection);
    }

    @Override
    public Connection getConnection() throws SQLException {
        return delegate.getConnection();
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return delegate.getConnection(user, password);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type.isInstance(this) || delegate.isWrapperFor(type);
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return type.isInstance(this) ? type.cast(this) : delegate.unwrap(type);
    }

    @Override
    public PrintWriter getLogWriter() throws SQLException {
        return delegate.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        delegate.setLogWriter(out);
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        delegate.setLoginTimeout(seconds);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return delegate.getLoginTimeout();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return delegate.getParentLogger();
    }
}

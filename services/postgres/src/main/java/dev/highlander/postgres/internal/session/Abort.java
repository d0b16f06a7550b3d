package dev.highlander.postgres.internal.session;

import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.PGConnection;
import org.postgresql.core.BaseConnection;

/** Closes the socket of a connection that may be a pool's handle. */
final class Abort {
    private Abort() {}

    /**
     * Aborts the driver first, because Agroal 3.0 passes no abort on, and never takes an aborted handle back. It calls the driver's
     * executor, because before 42.7.6 the driver's {@code abort} asks for a permission that Java always denies.
     */
    static void now(Connection connection) throws SQLException {
        if (!connection.isClosed()
                && connection.isWrapperFor(PGConnection.class)
                && connection.unwrap(PGConnection.class) instanceof BaseConnection own) {
            own.getQueryExecutor().abort();
        }
        if (!connection.isClosed()) {
            connection.abort(Runnable::run);
        }
    }
}

package dev.highlander.jdbc.internal.connection;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;

/** Aborts a connection that may be a pool's handle. */
public final class Abort {
    private Abort() {}

    /**
     * Aborts the driver's connection, and then the handle if that is still open. The order matters, because Agroal 3.0 passes no abort on,
     * and never takes an aborted handle back.
     *
     * <p>Close the handle afterwards, but not meanwhile, because the pool could then lend the driver's connection to somebody else.
     */
    @SuppressWarnings("ReferenceEquality") // a handle may equal its connection
    public static void inDriver(Connection handle) throws SQLException {
        Connection driver = driverOf(handle);
        try {
            if (driver != handle && !handle.isClosed()) {
                driver.abort(Runnable::run);
            }
        } finally {
            if (!handle.isClosed()) {
                handle.abort(Runnable::run);
            }
        }
    }

    private static Connection driverOf(Connection handle) {
        try {
            return Objects.requireNonNullElse(handle.unwrap(Connection.class), handle);
        } catch (SQLException | RuntimeException e) { // it is closed, or does not unwrap
            return handle;
        }
    }
}

package dev.highlander.jdbc.internal.connection;

import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Aborts a connection that may be a pool's handle. */
public final class Abort {
    /** In versions 3 and 2 of the driver. */
    private static final List<String> MARIADB_CONNECTIONS =
            List.of("org.mariadb.jdbc.Connection", "org.mariadb.jdbc.MariaDbConnection");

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
                now(driver);
            }
        } finally {
            if (isStillOpen(handle)) {
                now(handle);
            }
        }
    }

    /** Aborts on this thread. Before 42.7.6, pgjdbc asks for a permission that Java always denies, so its own step is called directly. */
    public static void now(Connection connection) throws SQLException {
        try {
            connection.abort(Runnable::run);
        } catch (SecurityException denied) {
            Connection driver = KnownDriver.POSTGRES.unwrap(connection);
            if (driver == null) {
                throw denied;
            }
            try {
                Object executor =
                        driver.getClass().getMethod("getQueryExecutor").invoke(driver);
                executor.getClass().getMethod("abort").invoke(executor);
            } catch (ReflectiveOperationException e) {
                throw new SQLException(
                        "The Postgres driver can't abort a connection. Update it to 42.7.6 or newer.", e);
            }
        }
    }

    /** Whether the driver has closed its own connection, so that nobody can use its session any more. False if that is unknown. */
    public static boolean hasClosed(@Nullable Connection driver) {
        try {
            return driver != null && driver.isClosed();
        } catch (SQLException | RuntimeException _) {
            return false;
        }
    }

    /** When asked, DBCP discards an aborted connection and opens another, so it throws if the server is away. */
    private static boolean isStillOpen(Connection handle) {
        try {
            return !handle.isClosed();
        } catch (SQLException _) {
            return false;
        }
    }

    /**
     * Whether the connection is of MariaDB's own driver. That aborts a call by sending {@code KILL} with the number of its session, which
     * ends nothing on a silent server, and may be somebody else's session on a new primary.
     */
    public static boolean killsBySessionNumber(Connection handle) {
        return MARIADB_CONNECTIONS.stream().anyMatch(name -> {
            try {
                return handle.isWrapperFor(
                        Class.forName(name, false, driverOf(handle).getClass().getClassLoader()));
            } catch (ClassNotFoundException | SQLException | RuntimeException | AbstractMethodError _) {
                return false;
            }
        });
    }

    /** Call this if the driver has closed the connection behind {@code handle}. HikariCP would otherwise lend it out again. */
    public static void showToPool(Connection handle) {
        try (Statement statement = handle.createStatement()) {
            statement.execute("select 1"); // MariaDB's driver fails only here
        } catch (SQLException | RuntimeException _) {
            // This failure makes the pool evict the connection.
        }
    }

    public static void closeQuietly(@Nullable Connection connection) {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException | RuntimeException e) {
            System.getLogger("dev.highlander.postgres")
                    .log(
                            Level.DEBUG,
                            "Closing a connection to the database failed, after this node had lost the key or stopped the work.",
                            e);
        }
    }

    /** Returns {@code handle} itself if it does not tell what it wraps. */
    public static Connection driverOf(Connection handle) {
        try {
            return Objects.requireNonNullElse(handle.unwrap(Connection.class), handle);
        } catch (SQLException | RuntimeException | AbstractMethodError _) { // it is closed, or does not unwrap
            return handle;
        }
    }
}

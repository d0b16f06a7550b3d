package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.database.SessionQuestion;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Reads the number that the Postgres driver got for its session at the log-in. This module does not depend on that driver. */
public final class BackendPid {
    private static final String DRIVER = "org.postgresql.PGConnection";

    private BackendPid() {}

    /** Whether {@code url} may lead to a standby, whose numbers are not those of the primary. */
    public static boolean mayBeOfStandby(String url) {
        return url.matches("[^?]*,.*") && !url.matches(".*[?&]targetServerType=(primary|master)\\b.*");
    }

    /** Returns {@link SessionQuestion#NO_PID} unless {@code connection} is open and leads to that driver. */
    public static int of(Connection connection) {
        Object driver = driverOf(connection);
        try {
            return driver == null
                    ? SessionQuestion.NO_PID
                    : (int) Class.forName(DRIVER).getMethod("getBackendPID").invoke(driver);
        } catch (ReflectiveOperationException | RuntimeException _) {
            return SessionQuestion.NO_PID;
        }
    }

    /** Returns the driver's own connection, or null under the same conditions. */
    static @Nullable Object driverOf(Connection connection) {
        try {
            Class<?> type = Class.forName(DRIVER);
            return connection.isWrapperFor(type) ? connection.unwrap(type) : null;
        } catch (ClassNotFoundException | SQLException | RuntimeException | AbstractMethodError _) {
            return null;
        }
    }
}

package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.shared.SessionQuestion;
import java.sql.Connection;
import java.sql.SQLException;

/** Reads the number that the Postgres driver got for its session at the log-in. This module does not depend on that driver. */
public final class BackendPid {
    private BackendPid() {}

    /** Whether {@code url} may lead to a standby, whose numbers are not those of the primary. */
    public static boolean mayBeOfStandby(String url) {
        return url.matches("[^?]*,.*") && !url.matches(".*[?&]targetServerType=(primary|master)\\b.*");
    }

    /** Returns {@link SessionQuestion#NO_PID} unless {@code connection} is open and leads to that driver. */
    public static int of(Connection connection) {
        try {
            Class<?> type = Class.forName("org.postgresql.PGConnection");
            return connection.isWrapperFor(type)
                    ? (int) type.getMethod("getBackendPID").invoke(connection.unwrap(type))
                    : SessionQuestion.NO_PID;
        } catch (ReflectiveOperationException | SQLException | RuntimeException | AbstractMethodError e) {
            return SessionQuestion.NO_PID;
        }
    }
}

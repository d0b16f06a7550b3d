package dev.highlander.jdbc.internal.sql;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Creates statements that the Postgres driver sends in one transaction with their limits.
 *
 * <p>With {@code prepareThreshold=-1}, the driver has each statement described, and commits before any whose rows may be large. A statement
 * copies that option when it is created, so the option is lifted only for that moment, and a pool gets its connection back unchanged.
 */
final class PostgresStatement {
    private static final @Nullable Class<?> DRIVER = find();

    private PostgresStatement() {}

    private static @Nullable Class<?> find() {
        try {
            return Class.forName("org.postgresql.PGConnection");
        } catch (ClassNotFoundException _) {
            return null;
        }
    }

    static Statement on(Connection connection) throws SQLException {
        if (DRIVER == null || !connection.isWrapperFor(DRIVER)) {
            return connection.createStatement();
        }
        Object driver = connection.unwrap(DRIVER);
        try {
            int threshold = (int) DRIVER.getMethod("getPrepareThreshold").invoke(driver);
            if (threshold >= 0) {
                return connection.createStatement();
            }
            Method setThreshold = DRIVER.getMethod("setPrepareThreshold", int.class);
            Method forceBinary = driver.getClass().getMethod("setForceBinary", boolean.class);
            Object wasForced = driver.getClass().getMethod("getForceBinary").invoke(driver);
            forceBinary.invoke(driver, false);
            setThreshold.invoke(driver, 0);
            try {
                return connection.createStatement();
            } finally {
                setThreshold.invoke(driver, threshold);
                forceBinary.invoke(driver, wasForced);
            }
        } catch (ReflectiveOperationException e) {
            throw new SQLException(
                    "Statement timeouts do not work with prepareThreshold=-1, so remove that option", "HY000", e);
        }
    }
}

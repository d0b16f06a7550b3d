package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.shared.SessionQuestion;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link SessionQuestion} to Postgres as simple queries, whatever the driver's settings say. This module does not depend on that
 * driver.
 */
public record SessionAsker(Connection connection) implements SessionQuestion.Asker<SQLException> {
    /** {@code QueryExecutor.QUERY_EXECUTE_AS_SIMPLE}. */
    private static final int AS_SIMPLE_QUERY = 1024;

    @Override
    public int pid() {
        return BackendPid.of(connection);
    }

    @Override
    public boolean sendsSimpleQueries() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return findExecuteWithFlags(statement) != null;
        }
    }

    @Override
    public String valueOf(String query) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            Method execute = findExecuteWithFlags(statement);
            if (execute == null) {
                statement.execute(query);
            } else {
                execute.invoke(statement.unwrap(execute.getDeclaringClass()), query, AS_SIMPLE_QUERY);
            }
            ResultSet row = statement.getResultSet();
            row.next();
            return row.getString(1);
        } catch (InvocationTargetException | IllegalAccessException e) {
            throw e.getCause() instanceof SQLException failure ? failure : new SQLException(e);
        }
    }

    /** Null if a wrapper hides the driver's statement. */
    private static @Nullable Method findExecuteWithFlags(Statement statement) {
        try {
            Class<?> type = Class.forName("org.postgresql.core.BaseStatement");
            return statement.isWrapperFor(type) ? type.getMethod("executeWithFlags", String.class, int.class) : null;
        } catch (ReflectiveOperationException | SQLException e) {
            return null;
        }
    }
}

package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.shared.SessionQuestion;
import dev.highlander.internal.shared.SessionQuestion.Answer;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Sends a {@link SessionQuestion} to Postgres as a simple query, whatever the driver's settings say. This module does not depend on that driver. */
public final class SessionAsker {
    /** {@code QueryExecutor.QUERY_EXECUTE_AS_SIMPLE}. */
    private static final int AS_SIMPLE_QUERY = 1024;

    private SessionAsker() {}

    public static Answer ask(Connection connection, SessionQuestion question) throws SQLException {
        String query = question.postgresQuery(BackendPid.of(connection));
        try (Statement statement = connection.createStatement()) {
            if (!executeAsSimpleQuery(statement, query)) {
                statement.execute(query);
            }
            ResultSet row = statement.getResultSet();
            row.next();
            return Answer.valueOf(row.getString(1));
        }
    }

    /** Returns false if a wrapper hides the driver's statement. */
    private static boolean executeAsSimpleQuery(Statement statement, String query) throws SQLException {
        try {
            Class<?> type = Class.forName("org.postgresql.core.BaseStatement");
            if (!statement.isWrapperFor(type)) {
                return false;
            }
            type.getMethod("executeWithFlags", String.class, int.class)
                    .invoke(statement.unwrap(type), query, AS_SIMPLE_QUERY);
            return true;
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof SQLException failure ? failure : new SQLException(e.getCause());
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }
}

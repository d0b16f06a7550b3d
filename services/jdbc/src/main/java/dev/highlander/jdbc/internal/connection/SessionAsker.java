package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.database.PgQueryMode;
import dev.highlander.internal.database.SessionQuestion;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Sends a {@link SessionQuestion} to Postgres as simple queries, whatever the driver's settings say. */
public record SessionAsker(Connection connection) implements SessionQuestion.Asker<SQLException> {
    @Override
    public int pid() {
        return BackendPid.of(connection);
    }

    @Override
    public boolean sendsSimpleQueries() {
        return PgQueryMode.canSendSimply(BackendPid.driverOf(connection));
    }

    @Override
    public boolean hasState(Exception failure, String state) {
        return failure instanceof SQLException sql && state.equals(sql.getSQLState());
    }

    @Override
    @SuppressWarnings("try")
    public String valueOf(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                var _ = PgQueryMode.simple(BackendPid.driverOf(connection));
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}

package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.connection.KnownDriver;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks a server to stop the work of a connection. This may block, because drivers open another connection for it. */
final class Cancel {
    private Cancel() {}

    /**
     * Prefers the Postgres driver's own method, which also cancels a commit, a fetch and a {@code COPY}. That driver's
     * {@code Statement.cancel} would block the statement's thread until the server has answered the cancel, even after an abort.
     *
     * @param running the calls of {@code connection} that are in progress
     */
    static void send(Connection connection, List<Call> running) throws SQLException {
        Object postgres = postgresBehind(connection);
        if (postgres != null) {
            try {
                postgres.getClass().getMethod("cancelQuery").invoke(postgres);
            } catch (ReflectiveOperationException e) {
                throw DetachedCall.unchecked(e.getCause() == null ? e : e.getCause());
            }
            return;
        }
        for (Call call : running) {
            if (call.target instanceof Statement statement) {
                statement.cancel();
            }
        }
    }

    /** Some application servers unwrap only to interfaces. */
    private static @Nullable Object postgresBehind(Connection connection) throws SQLException {
        Connection own = KnownDriver.POSTGRES.unwrap(connection);
        try {
            Class<?> type = Class.forName("org.postgresql.PGConnection");
            return own == null && connection.isWrapperFor(type) ? connection.unwrap(type) : own;
        } catch (ClassNotFoundException | SQLFeatureNotSupportedException | AbstractMethodError _) {
            return own;
        }
    }
}

package dev.highlander.jdbc.datasource;

import dev.highlander.jdbc.internal.connection.DetachedCall;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Asks a server to stop the work of a connection. This may block, because drivers open another connection for it. */
final class Cancel {
    /**
     * The Postgres driver's own cancel method, which also cancels a commit, a fetch and a {@code COPY}. That driver's
     * {@code Statement.cancel} would block the statement's thread until the server has answered the cancel, even after an
     * abort.
     */
    private static final @Nullable Method CANCEL_QUERY = find();

    private Cancel() {}

    private static @Nullable Method find() {
        try {
            return Class.forName("org.postgresql.PGConnection").getMethod("cancelQuery");
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    /** {@code running} are the statements of {@code connection} on which a call is in progress. */
    static void send(Connection connection, List<Statement> running) throws SQLException {
        if (CANCEL_QUERY != null && connection.isWrapperFor(CANCEL_QUERY.getDeclaringClass())) {
            try {
                CANCEL_QUERY.invoke(connection.unwrap(CANCEL_QUERY.getDeclaringClass()));
            } catch (ReflectiveOperationException e) {
                throw DetachedCall.unchecked(e.getCause() == null ? e : e.getCause());
            }
        } else {
            for (Statement statement : running) {
                statement.cancel();
            }
        }
    }
}

package dev.highlander.postgres;

import static org.awaitility.Awaitility.await;

import dev.highlander.postgres.internal.schema.Channels;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Queue;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** Listens to the channel of a test's nodes. */
final class Notifications implements AutoCloseable {
    private final Connection connection;
    private final Queue<String> unread = new ArrayDeque<>();

    Notifications(Nodes nodes) throws SQLException {
        connection = nodes.server.connect("postgres");
        try (Statement statement = connection.createStatement()) {
            statement.execute("listen " + Channels.channel(nodes.namespace));
        }
    }

    /** Skips messages until one matches {@code regex}. */
    void skipTo(String regex) {
        await("the message " + regex).atMost(Nodes.TIMEOUT).pollInSameThread().until(() -> {
            for (PGNotification each : connection.unwrap(PGConnection.class).getNotifications()) {
                unread.add(each.getParameter());
            }
            while (!unread.isEmpty()) {
                if (unread.remove().matches(regex)) {
                    return true;
                }
            }
            return false;
        });
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}

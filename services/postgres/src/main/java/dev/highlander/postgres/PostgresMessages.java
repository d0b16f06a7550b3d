package dev.highlander.postgres;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.Message;
import dev.highlander.postgres.internal.session.Admission;
import dev.highlander.postgres.internal.session.Channels;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SessionConnection;
import dev.highlander.postgres.internal.session.SessionConnection.Notification;
import dev.highlander.postgres.internal.session.Sql;
import dev.highlander.spi.MessageBoard;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.postgresql.PGConnection;

/** The messages of a namespace, for a program that is not a node, such as a command for operators. */
public final class PostgresMessages {
    /** How long a text may wait to be sent. */
    private static final int LOOK_MILLIS = 20;

    private final Connection connection;
    private final String channel;
    private final ConcurrentLinkedQueue<String> waiting = new ConcurrentLinkedQueue<>();
    private final MessageBoard board = new MessageBoard(waiting::add);
    private volatile boolean over;
    private long sentAt = System.nanoTime();

    /**
     * The work of a program with the messages.
     *
     * @param <T> the result
     */
    @FunctionalInterface
    public interface Visit<T> {
        /** Called once. The messages work until this returns. */
        T with(Messages messages) throws InterruptedException;
    }

    private PostgresMessages(Connection connection, Namespace namespace) {
        this.connection = connection;
        this.channel = Channels.channel(namespace);
    }

    /**
     * Connects, and lets {@code visit} send and receive messages. Blocks.
     *
     * @throws UnavailableException if the server can't be asked
     */
    public static <T> T visit(DatabaseUrl url, Namespace namespace, Visit<T> visit) {
        return Visits.ask(url, "highlander-messages", link -> {
            link.waker().mayBeWoken(true); // Otherwise a wait without a notification would end the connection.
            return new PostgresMessages(link.connection(), namespace).carryFor(visit);
        });
    }

    private <T> T carryFor(Visit<T> visit) throws SQLException, InterruptedException {
        try (Statement listen = connection.createStatement()) {
            Admission.listen(listen, channel);
        }
        Thread carrier = Daemons.thread("highlander-messages", this::carry);
        carrier.start();
        try {
            return visit.with(board);
        } finally {
            over = true;
            carrier.join();
        }
    }

    private void carry() {
        try {
            PGConnection driver = connection.unwrap(PGConnection.class);
            while (!over || !waiting.isEmpty()) {
                send();
                for (Notification each : SessionConnection.convert(driver.getNotifications(LOOK_MILLIS))) {
                    if (Message.parse(each.payload()) instanceof Message.Say say) {
                        board.arrived(say.text());
                    }
                }
            }
        } catch (SQLException e) {
            // Delivery of texts is not guaranteed. The caller simply gets no answer.
        }
    }

    private void send() throws SQLException {
        List<String> texts = new ArrayList<>();
        for (String next = waiting.poll(); next != null; next = waiting.poll()) {
            texts.add("say " + next);
        }
        if (!texts.isEmpty() || System.nanoTime() - sentAt > Lease.DEFAULT.heartbeat()) {
            sentAt = System.nanoTime(); // the server ends a silent session
            Query.one(connection, Sql.ANSWER, channel, connection.createArrayOf("text", texts.toArray()));
        }
    }
}

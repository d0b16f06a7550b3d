package dev.highlander.postgres;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.protocol.Intervals;
import dev.highlander.postgres.internal.protocol.Message;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.session.Admission;
import dev.highlander.postgres.internal.session.Connector.Link;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SessionConnection;
import dev.highlander.postgres.internal.session.SessionConnection.Notification;
import dev.highlander.postgres.internal.session.Sql;
import dev.highlander.spi.LockService;
import dev.highlander.spi.MessageBoard;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/** The messages of a namespace, for a program that is not a node, such as a command for operators. */
public final class PostgresMessages {
    /** How long a text may wait to be sent. */
    private static final int LOOK_MILLIS = 20;

    private final Link link;
    private final Connection connection;
    private final String where;
    private final Namespace namespace;
    private final String channel;
    private final ConcurrentLinkedQueue<String> waiting = new ConcurrentLinkedQueue<>();
    private final MessageBoard board = new MessageBoard(waiting::add);
    /** Guards the connection. It is fair, because the carrier takes it again at once. */
    private final ReentrantLock turn = new ReentrantLock(true);

    private volatile @Nullable SQLException failure;
    private volatile boolean over;

    @GuardedBy("turn")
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

    private PostgresMessages(Link link, String where, Namespace namespace) {
        this.link = link;
        this.connection = link.connection();
        this.where = where;
        this.namespace = namespace;
        this.channel = Channels.channel(namespace);
    }

    /**
     * Connects, and lets {@code visit} send and receive messages, its own among them. Blocks.
     *
     * @throws UnavailableException if the server can't be asked, or if the connection fails during the visit. From then on,
     *     {@link Messages#send} throws it too
     */
    public static <T> T visit(DatabaseUrl url, Namespace namespace, Visit<T> visit) {
        return exchange(Visits.to(url, "highlander-messages"), namespace, (nodes, _, _) -> visit.with(nodes));
    }

    /** Like {@link #visit}, and the same connection serves the notes. */
    static <T> T exchange(Visits server, Namespace namespace, LockService.Visit<T> visit) {
        Supplier<T> outcome = server.askAndListen(link -> {
            link.waker().mayBeWoken(true); // Otherwise a wait without a notification would end the connection.
            return new PostgresMessages(link, server.connector().where(), namespace).carryFor(visit);
        });
        return outcome.get();
    }

    /** The result throws the visit's own exception, which must not be taken for a failure of the connection. */
    private <T> Supplier<T> carryFor(LockService.Visit<T> visit) throws SQLException, InterruptedException {
        Admission.listen(connection, channel);
        Thread carrier = Daemons.thread("highlander-messages", this::carry);
        carrier.start();
        Supplier<T> outcome;
        try {
            Guest guest = new Guest();
            T result = visit.with(guest, Optional.of(new PostgresNotes(namespace, guest)), Intervals.ANSWER_TIME);
            outcome = () -> result;
        } catch (RuntimeException e) {
            outcome = () -> {
                throw e;
            };
        } finally {
            over = true;
            carrier.join();
        }
        throwIfFailed();
        return outcome;
    }

    private void throwIfFailed() {
        SQLException e = failure;
        if (e != null) {
            throw new UnavailableException(Problems.visitCutShort(e, where), e);
        }
    }

    /** The view that a visit gets. */
    private final class Guest implements Messages, PostgresNotes.Server {
        @Override
        public void send(String text) {
            throwIfFailed();
            board.send(text);
        }

        @Override
        public Subscription listen(Consumer<String> listener) {
            return board.listen(listener);
        }

        @Override
        public Optional<Duration> answerTime() {
            return Optional.of(Intervals.ANSWER_TIME);
        }

        @Override
        public <T> T ask(Visits.Question<T> question) {
            turn.lock();
            try {
                throwIfFailed();
                return question.ask(link);
            } catch (Exception e) {
                if (e instanceof SQLException failed && Problems.isOfConnection(failed)) {
                    failure = failed;
                }
                throwIfFailed();
                throw new UnavailableException(Problems.behind(e, where), e);
            } finally {
                turn.unlock();
            }
        }
    }

    private void carry() {
        while (failure == null && (!over || !waiting.isEmpty())) {
            for (Notification each : exchange()) {
                if (Message.parse(each.payload()) instanceof Message.Say say) {
                    board.arrived(say.text());
                }
            }
        }
    }

    private List<Notification> exchange() {
        turn.lock();
        try {
            send();
            return SessionConnection.convert(
                    connection.unwrap(PGConnection.class).getNotifications(LOOK_MILLIS));
        } catch (SQLException e) {
            failure = Objects.requireNonNullElse(failure, e);
            return List.of();
        } finally {
            turn.unlock();
        }
    }

    @GuardedBy("turn")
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

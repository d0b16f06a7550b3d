package dev.highlander.postgres;

import dev.highlander.internal.access.ClosedSessions;
import dev.highlander.internal.access.KeptConnection;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.session.Admission;
import dev.highlander.postgres.internal.session.Connector;
import dev.highlander.postgres.internal.session.Connector.Link;
import dev.highlander.postgres.internal.session.PoolRights;
import dev.highlander.postgres.internal.session.PoolerCheck;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.UrlConnector;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Properties;
import org.postgresql.PGConnection;

/** Asks a server on another connection than the one that holds keys. Each question connects anew, unless the connection is {@linkplain #keep kept}. */
final class Visits implements PostgresNotes.Server {
    private static final int LOG_IN_MILLIS = 10_000;

    /** The server ends a kept session after this silence, because its client may be cut off. */
    private static final Duration MAX_REST = Duration.ofMinutes(5);

    private final Connector connector;
    private final String name;
    private final KeptConnection<Session> kept =
            new KeptConnection<>(System::nanoTime, Visits::resume, session -> session.link.discard());

    private static final class Session {
        final Link link;
        final boolean isDirect;
        /** Whether no other client gets this session while the link is open. False until that is known. */
        boolean isOwn;

        Session(Link link, boolean isDirect) {
            this.link = link;
            this.isDirect = isDirect;
            this.isOwn = isDirect;
        }
    }

    /** A question to a server. */
    interface Question<T> {
        T ask(Link link) throws Exception;
    }

    /** The server shows the sessions as {@code name}. */
    Visits(Connector connector, String name) {
        this.connector = connector;
        this.name = name;
    }

    static Visits to(DatabaseUrl url, String name) {
        return new Visits(new UrlConnector(url.parsed(), new Properties(), name), name);
    }

    static <T> T ask(DatabaseUrl url, String name, Question<T> question) {
        return to(url, name).ask(question);
    }

    PoolRights pool(Namespace namespace) {
        return new PoolRights(connector.pool(), namespace);
    }

    Connector connector() {
        return connector;
    }

    /** Keeps the connection between questions, unless it comes from a function of the user, which may take it from a pool. */
    Subscription keep() {
        return connector instanceof UrlConnector ? kept.keep() : () -> {};
    }

    /**
     * Asks one question. Blocks.
     *
     * @throws UnavailableException if the server can't be asked
     */
    @Override
    public <T> T ask(Question<T> question) {
        return ask(question, false);
    }

    /**
     * Like {@link #ask(Question)}, for a question that listens. Refuses a pooler in transaction mode,
     * which would give the notifications to other clients.
     */
    <T> T askAndListen(Question<T> question) {
        return ask(question, true);
    }

    private <T> T ask(Question<T> question, boolean listens) {
        try (KeptConnection<Session>.Use use = kept.use(this::connect)) {
            Session session = use.connection();
            Link link = session.link;
            if (listens && !session.isOwn) {
                checkPooler(session);
            }
            try {
                return question.ask(link);
            } catch (InterruptedException e) {
                link.discard(); // a thread of the question may still use it
                throw e;
            } finally {
                if (session.isOwn && (kept.isKept() || !session.isDirect)) { // a pooler may not reset the session
                    rest(link);
                }
            }
        } catch (LocksUnavailableException e) {
            throw e;
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new UnavailableException(Problems.behind(e, connector.where()), e);
        }
    }

    private void checkPooler(Session session) throws Exception {
        try {
            PoolerCheck.passAsVisitor(session.link.connection(), connector.forVisitor(name));
            session.isOwn = true;
        } catch (Exception e) {
            session.link.discard(); // it may be within a transaction
            throw e;
        }
    }

    private Session connect() throws Exception {
        Connector own = connector.forVisitor(name);
        Link link = ClosedSessions.outwait(() -> own.connect(LOG_IN_MILLIS), Problems::isAtConnectionLimit);
        try {
            return new Session(link, Admission.admitVisitor(link.connection(), own));
        } catch (Exception e) {
            link.discard();
            throw e;
        }
    }

    /** Stops listening, because a session that does not read its notifications would fill the queue that the whole server shares. */
    private static void rest(Link link) {
        link.waker().mayBeWoken(false);
        try (Statement statement = link.connection().createStatement()) {
            statement.execute("unlisten *");
            link.connection()
                    .unwrap(PGConnection.class)
                    .getNotifications(); // or the next question would hear old texts
            Admission.limitSilence(link.connection(), MAX_REST);
        } catch (SQLException _) {
            link.abort();
        }
    }

    /** Returns false if the session has ended during its rest. */
    private static boolean resume(Session session) {
        try {
            Admission.limitSilence(session.link.connection(), Duration.ZERO);
            return true;
        } catch (SQLException _) {
            return false;
        }
    }
}

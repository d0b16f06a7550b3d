package dev.highlander.postgres;

import dev.highlander.internal.access.KeptConnection;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.session.Admission;
import dev.highlander.postgres.internal.session.Connector;
import dev.highlander.postgres.internal.session.Connector.Link;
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
    private static final Duration LONGEST_REST = Duration.ofMinutes(5);

    private final Connector connector;
    private final String name;
    private final KeptConnection<Link> kept = new KeptConnection<>(System::nanoTime, Visits::resume, Link::discard);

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
        try (KeptConnection<Link>.Use use = kept.use(this::connect)) {
            Link link = use.connection();
            try {
                return question.ask(link);
            } catch (InterruptedException e) {
                link.discard(); // a thread of the question may still use it
                throw e;
            } finally {
                if (kept.isKept()) {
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

    private Link connect() throws Exception {
        Link link = connector.forVisitor(name).connect(LOG_IN_MILLIS);
        try {
            Admission.callServersOwn(link.connection());
            return link;
        } catch (SQLException | RuntimeException e) {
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
            Admission.limitSilence(link.connection(), LONGEST_REST);
        } catch (SQLException e) {
            link.abort();
        }
    }

    /** Returns false if the session has ended during its rest. */
    private static boolean resume(Link link) {
        try {
            Admission.limitSilence(link.connection(), Duration.ZERO);
            return true;
        } catch (SQLException e) {
            return false;
        }
    }
}

package dev.highlander.postgres;

import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.postgres.internal.session.Admission;
import dev.highlander.postgres.internal.session.Connector;
import dev.highlander.postgres.internal.session.Connector.Link;
import dev.highlander.postgres.internal.session.Problems;
import dev.highlander.postgres.internal.session.UrlConnector;
import java.util.Properties;

/** Asks a server on behalf of a program that is not a node. */
final class Visits {
    private static final int LOG_IN_MILLIS = 10_000;

    /** A question to a server. */
    interface Question<T> {
        T ask(Link link) throws Exception;
    }

    private Visits() {}

    static Connector connector(DatabaseUrl url, String name) {
        return new UrlConnector(url.parsed(), new Properties(), name);
    }

    static <T> T ask(DatabaseUrl url, String name, Question<T> question) {
        return ask(connector(url, name), question);
    }

    /**
     * Makes a connection for one question, and closes it. Blocks.
     *
     * @throws UnavailableException if the server can't be asked
     */
    static <T> T ask(Connector connector, Question<T> question) {
        try (Link link = connector.connect(LOG_IN_MILLIS)) {
            Admission.callServersOwn(link.connection());
            return question.ask(link);
        } catch (LocksUnavailableException e) {
            throw e;
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new UnavailableException(Problems.behind(e, connector.where()), e);
        }
    }
}

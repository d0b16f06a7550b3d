package dev.highlander.postgres;

import dev.highlander.postgres.internal.session.UrlConnector;

/** Asks a server on behalf of a program that is not a node. */
final class Visits {
    private Visits() {}

    /**
     * Makes a connection for one question, and closes it. Blocks.
     *
     * @throws UnavailableException if the server can't be asked
     */
    static <T> T ask(DatabaseUrl url, String name, UrlConnector.Question<T> question) {
        return UrlConnector.ask(url.parsed(), name, question, UnavailableException::new);
    }
}

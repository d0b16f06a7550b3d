package dev.highlander.spring;

import dev.highlander.spring.internal.locks.JdbcUrls;
import org.jspecify.annotations.Nullable;

/**
 * A database of the application, with the log-in that Boot uses.
 *
 * @param url a JDBC URL
 * @param user the user name, if it is known
 * @param password the password, if there is one
 */
public record ApplicationDatabase(
        String url, @Nullable String user, @Nullable String password) {
    /** Returns only the kind of database, without host or secret. */
    @Override
    public String toString() {
        String kind = JdbcUrls.kind(url);
        return kind.isEmpty() ? "of an unknown kind" : kind;
    }
}

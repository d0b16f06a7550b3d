package dev.highlander.spring;

import dev.highlander.spring.internal.locks.JdbcUrls;
import org.jspecify.annotations.Nullable;

/**
 * How Boot connects the application to a database.
 *
 * @param url a JDBC URL
 * @param user whom to log in as, if that is known
 * @param password the password, if there is one
 */
public record ApplicationDatabase(
        String url, @Nullable String user, @Nullable String password) {
    /** The kind alone: neither a host nor a secret. */
    @Override
    public String toString() {
        String kind = JdbcUrls.kind(url);
        return kind.isEmpty() ? "of an unknown kind" : kind;
    }
}

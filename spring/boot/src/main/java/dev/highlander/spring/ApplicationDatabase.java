package dev.highlander.spring;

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
    private static final String POSTGRES = "jdbc:postgresql:";

    boolean isPostgres() {
        return url.startsWith(POSTGRES);
    }

    /** Whether each process has a database of its own under this URL. */
    boolean isInMemory() {
        return url.startsWith("jdbc:h2:mem:") || url.startsWith("jdbc:hsqldb:mem:");
    }

    /** Whether each machine has a database of its own under this URL. */
    boolean isFile() {
        return kind().equals("h2")
                && !isInMemory()
                && !url.startsWith("jdbc:h2:tcp:")
                && !url.startsWith("jdbc:h2:ssl:");
    }

    /** What comes between {@code jdbc:} and the next colon, such as {@code h2}; empty for any other URL. */
    String kind() {
        String[] parts = url.split(":", 3);
        return parts.length > 2 && parts[0].equals("jdbc") ? parts[1] : "";
    }

    /** The kind alone: neither a host nor a secret. */
    @Override
    public String toString() {
        return kind().isEmpty() ? "of an unknown kind" : kind();
    }
}

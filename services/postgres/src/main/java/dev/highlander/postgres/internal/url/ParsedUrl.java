package dev.highlander.postgres.internal.url;

import dev.highlander.lock.Condition.Problem;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;

/**
 * The content of a {@code DatabaseUrl}.
 *
 * @param jdbcUrl hosts, ports and the database, without secrets
 * @param properties all other settings of the driver
 * @param hasPassword whether the URL itself has a password
 * @param passwords the file in which each connection looks for a missing password
 * @param leftOut the parameters that only other clients know
 * @param warnings the files that {@code psql} would use and the driver does not
 */
public record ParsedUrl(
        String jdbcUrl,
        Properties properties,
        boolean hasPassword,
        @Nullable PasswordFile passwords,
        List<String> leftOut,
        List<Problem> warnings) {
    /** Returns a copy. */
    @Override
    public Properties properties() {
        Properties copy = new Properties();
        copy.putAll(properties);
        return copy;
    }

    static String jdbcUrl(List<String> addresses, String database) {
        return "jdbc:postgresql://" + String.join(",", addresses) + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8);
    }

    /** A sentence about parameters that were left out; empty if there are none. */
    public Optional<String> remark() {
        if (leftOut.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("The database URL has parameters for other clients, which Highlander ignores: "
                + String.join(", ", leftOut) + "."
                + (leftOut.contains("pgbouncer")
                        ? " If it leads to a pooler, use session mode, or give Highlander a direct URL."
                        : ""));
    }

    public int hosts() {
        return jdbcUrl.split(",", -1).length;
    }

    /**
     * Returns all properties for a connection, with the password that the password file has now.
     *
     * @param more outranks the properties of this URL
     */
    public Properties logIn(Properties more) {
        Properties all = properties();
        all.putAll(more);
        if (passwords != null && PGProperty.PASSWORD.getOrNull(all) == null) {
            String user = userOf(all);
            String password = passwords.find(databaseOf(user), user);
            if (password != null) {
                PGProperty.PASSWORD.set(all, password);
            }
        }
        return all;
    }

    private static String userOf(Properties all) {
        return all.getProperty(PGProperty.USER.getName(), System.getProperty("user.name"));
    }

    private String databaseOf(String user) {
        String database = URLDecoder.decode(jdbcUrl.substring(jdbcUrl.lastIndexOf('/') + 1), StandardCharsets.UTF_8);
        return database.isEmpty() ? user : database;
    }

    /** A sentence about the result of reading the password file; empty if the password is not from there. */
    public Optional<String> accountOfPassword(Properties more) {
        Properties all = properties();
        all.putAll(more);
        if (passwords == null || PGProperty.PASSWORD.getOrNull(all) != null) {
            return Optional.empty();
        }
        String user = userOf(all);
        return Optional.of(passwords.account(databaseOf(user), user));
    }

    public ParsedUrl withProperties(Properties others) {
        return new ParsedUrl(jdbcUrl, others, hasPassword, passwords, leftOut, warnings);
    }

    public ParsedUrl withPassword(String password) {
        Properties more = properties();
        PGProperty.PASSWORD.set(more, password);
        return new ParsedUrl(jdbcUrl, more, true, null, leftOut, warnings);
    }

    /** Leaves out the properties, which may contain secrets. */
    @Override
    public String toString() {
        return jdbcUrl;
    }
}

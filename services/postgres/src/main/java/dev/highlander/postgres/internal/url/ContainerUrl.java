package dev.highlander.postgres.internal.url;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.postgresql.PGProperty;

/** A URL with which Testcontainers starts Postgres in a container. Only an open connection reveals the server's address. */
public final class ContainerUrl {
    private static final String SCHEME = "jdbc:tc:postgresql:";

    /** The user and the password of a container, unless the URL has others. */
    private static final String DEFAULT = "test";

    private ContainerUrl() {}

    static boolean isOne(String url) {
        return url.strip().toLowerCase(Locale.ROOT).startsWith(SCHEME);
    }

    /** Reads the server's address from {@code connection}, and the user and the password from {@code url}. */
    public static ParsedUrl read(String url, Connection connection) throws SQLException {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : url.substring(url.indexOf('?') + 1).split("&", -1)) {
            String[] both = pair.split("=", 2);
            parameters.put(both[0], both[both.length - 1]);
        }
        Properties logIn = new Properties();
        PGProperty.USER.set(logIn, parameters.getOrDefault("user", DEFAULT));
        PGProperty.PASSWORD.set(logIn, parameters.getOrDefault("password", DEFAULT));
        return DatabaseUrlParser.parse(connection.getMetaData().getURL(), Map.of(), logIn);
    }
}

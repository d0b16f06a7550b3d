package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.database.ConnectorInstance;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The part of a JDBC URL that people may see: driver, hosts and database. Each driver has other places for secrets. */
public final class PublicUrl {
    private static final Pattern DRIVER = Pattern.compile("jdbc:([\\w+-]+:)*(//)?");
    /**
     * The start of the parameters. If an {@code @} comes before the next {@code =}, the {@code ?} or {@code ;} belongs to a
     * password instead.
     */
    private static final Pattern PARAMETERS = Pattern.compile("[?;](?![^=]*@)");
    /** The start of the parameters for drivers that only know {@code ?}. A {@code ;} belongs to a password there, or is a mistake. */
    private static final Pattern QUERY = Pattern.compile("\\?(?![^=]*@)|;(?i:user|password|pwd)=");
    /** A password in a place where some drivers mistake it for a port or a database, and so quote it in error messages. */
    private static final Pattern MISPLACED =
            Pattern.compile("(?i)(?://[^/@?:]*:(?!\\d+[/;,])(?=[^?]*@))([^@]*)|;(?:password|pwd)=([^;]*)");
    /** A host as {@code (host=db)(port=3306)}, which MySQL and Oracle accept, or as MySQL's {@code (host=db,port=3306)}. */
    private static final Pattern HOST = Pattern.compile(
            "[(,]\\s*host\\s*=([^(),]*)(\\)?\\s*[(,]\\s*port\\s*=([^(),]*))?", Pattern.CASE_INSENSITIVE);

    private static final Pattern POSTGRES_PORT = Pattern.compile(":5432(?=[,/])");

    /** Shorter parts of a password occur in any message by chance. */
    private static final int MIN_HIDDEN_LENGTH = 3;

    private PublicUrl() {}

    public static String of(String url) {
        Matcher start = DRIVER.matcher(url);
        String driver = start.lookingAt() ? start.group() : "";
        boolean hasQuery = driver.matches("jdbc:(.*:)?(mysql|mariadb|postgresql|oracle)\\b.*");
        String address = (hasQuery ? QUERY : PARAMETERS).split(url, 2)[0];
        if (address.contains("(")) {
            return driver + HOST.matcher(address).results().map(PublicUrl::host).collect(Collectors.joining(","));
        }
        int login = address.lastIndexOf('@');
        if (driver.contains(":oracle:")) {
            return driver + (login < 0 ? "" : address.substring(login));
        }
        return login < 0 ? address : driver + address.substring(login + 1);
    }

    /**
     * Whether a connection with {@code url} leads to the server and the database of the locks.
     *
     * @param pool the source of that connection, if it is known. Its getters may wait for the server. A pool that it wraps is not read,
     *     because a router may have taken the connection from another one
     */
    public static boolean isSame(String urlOfLocks, String url, @Nullable DataSource pool) {
        if (pool == null || ConnectorInstance.in(urlOfLocks).isEmpty()) {
            return isSame(urlOfLocks, url);
        }
        return isSame(urlOfLocks, ConnectorInstance.addTo(url, PoolSettings.driverPropertiesOf(pool)));
    }

    /** Whether two URLs name the same hosts and database. If both have a {@link ConnectorInstance}, it counts instead of the hosts. */
    public static boolean isSame(String one, String other) {
        Optional<String> instance = ConnectorInstance.in(one);
        Optional<String> otherInstance = ConnectorInstance.in(other);
        if (instance.isEmpty() || otherInstance.isEmpty()) {
            return withoutDefaultPort(one).equals(withoutDefaultPort(other));
        }
        return instance.equals(otherInstance) && withoutHosts(one).equals(withoutHosts(other));
    }

    private static String withoutHosts(String url) {
        return of(url).replaceFirst("//[^/]*/?", "");
    }

    /** Highlander adds the default port to a URL of Postgres, and a pool does not. */
    private static String withoutDefaultPort(String url) {
        return POSTGRES_PORT.matcher(of(url)).replaceAll("");
    }

    /** Removes {@code url} and its password from the message of a driver. */
    static String hiddenIn(String message, String url) {
        String hidden = message.replace(url, of(url));
        for (MatchResult found : MISPLACED.matcher(url).results().toList()) {
            for (String part :
                    Objects.requireNonNullElse(found.group(1), found.group(2)).split("[:;,/?&@]", -1)) {
                hidden = part.length() < MIN_HIDDEN_LENGTH ? hidden : hidden.replace(part, "***");
            }
        }
        return hidden;
    }

    private static String host(MatchResult found) {
        return found.group(1).strip()
                + (found.group(3) == null ? "" : ":" + found.group(3).strip());
    }
}

package dev.highlander.spring.internal.locks;

import dev.highlander.internal.settings.WrappingDrivers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the kind and the address of a database from a JDBC URL, also behind a wrapping driver. */
public final class JdbcUrls {
    /** SQL Server names its database among the options. */
    private static final Pattern DATABASE_OPTION = Pattern.compile("(?i);database(Name)?=[^;]*");

    private JdbcUrls() {}

    static boolean isPostgres(String url) {
        return kind(url).equals("postgresql");
    }

    /** Whether each process has a database of its own under this URL. */
    public static boolean isInMemory(String url) {
        return begins(url, "h2:mem:")
                || begins(url, "hsqldb:mem:")
                || begins(url, "derby:memory:")
                || (begins(url, "sqlite:") && url.matches(".*(:memory:|mode=memory).*"));
    }

    /** Whether each machine has a database of its own under this URL. */
    static boolean isFile(String url) {
        return kind(url).matches("h2|derby|sqlite")
                && !isInMemory(url)
                && !begins(url, "derby://")
                && !begins(url, "h2:tcp:")
                && !begins(url, "h2:ssl:");
    }

    /** Returns the server and the database of a URL, without credentials or other options. */
    static String address(String url) {
        String unquoted = WrappingDrivers.removedFrom(url).replaceAll("\"[^\"]*\"|\\{[^}]*}", "");
        Matcher name = DATABASE_OPTION.matcher(unquoted);
        return unquoted.replaceFirst("(?s)[?;].*", "")
                        .replaceFirst("(?s).*@", "")
                        .replaceAll("(?i)(user|password|pwd)\\w*\\s*=[^,)]*", "")
                + (name.find() ? name.group() : "");
    }

    private static boolean begins(String url, String prefix) {
        return WrappingDrivers.removedFrom(url).startsWith("jdbc:" + prefix);
    }

    /** Returns the text between {@code jdbc:} and the next colon, such as {@code h2}. Empty for any other URL. */
    public static String kind(String url) {
        String[] parts = WrappingDrivers.removedFrom(url).split(":", 3);
        return parts.length > 2 && parts[0].equals("jdbc") ? parts[1] : "";
    }
}

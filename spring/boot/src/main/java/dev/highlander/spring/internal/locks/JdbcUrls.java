package dev.highlander.spring.internal.locks;

/** Reads the kind of database from a JDBC URL. */
public final class JdbcUrls {
    private static final String POSTGRES = "jdbc:postgresql:";

    private JdbcUrls() {}

    static boolean isPostgres(String url) {
        return url.startsWith(POSTGRES);
    }

    /** Whether each process has a database of its own under this URL. */
    public static boolean isInMemory(String url) {
        return url.startsWith("jdbc:h2:mem:") || url.startsWith("jdbc:hsqldb:mem:");
    }

    /** Whether each machine has a database of its own under this URL. */
    static boolean isFile(String url) {
        return kind(url).equals("h2")
                && !isInMemory(url)
                && !url.startsWith("jdbc:h2:tcp:")
                && !url.startsWith("jdbc:h2:ssl:");
    }

    /** Returns the text between {@code jdbc:} and the next colon, such as {@code h2}. Empty for any other URL. */
    public static String kind(String url) {
        String[] parts = url.split(":", 3);
        return parts.length > 2 && parts[0].equals("jdbc") ? parts[1] : "";
    }
}

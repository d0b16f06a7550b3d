package dev.highlander.postgres;

import dev.highlander.lock.Condition.Problem;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;

/**
 * The address of a database, as the driver needs it: a URL without secrets, and properties with them.
 *
 * <p>It is read from any of the usual forms of {@code DATABASE_URL}, and leads to the same database as in other
 * programs. A {@code jdbc:postgresql:} URL means what it means to the Postgres driver. A {@code postgres://} URL or
 * {@code host=… dbname=…} means what it means to {@code psql}, with the same service file and the same {@code PG…}
 * variables. A setting that the driver can't follow is refused. No password is ever part of {@link #toString()} or of
 * the message of an exception.
 */
public final class DatabaseUrl {
    private static final List<String> MODES =
            List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

    private final String jdbcUrl;
    private final Properties properties;
    private final boolean hasPassword;
    private final @Nullable PasswordFile passwords;
    private final List<String> leftOut;
    private final List<Problem> warnings;

    /** {@code leftOut} are parameters that only other clients know. */
    DatabaseUrl(
            String jdbcUrl,
            Properties properties,
            boolean hasPassword,
            @Nullable PasswordFile passwords,
            List<String> leftOut,
            List<Problem> warnings) {
        this.leftOut = leftOut;
        this.warnings = warnings;
        this.jdbcUrl = jdbcUrl;
        this.properties = properties;
        this.hasPassword = hasPassword;
        this.passwords = passwords;
    }

    /**
     * Reads {@code text}, with the environment of this process.
     *
     * @throws IllegalArgumentException if it is no URL of a Postgres database, or asks for something that the driver can't
     *     do; its message says what is wrong and what to write instead
     */
    public static DatabaseUrl parse(String text) {
        return parse(text, System.getenv());
    }

    /**
     * Reads {@code text}.
     *
     * @param environment the variables that say what a URL of libpq's form leaves open, such as {@code PGHOST} and {@code
     *     PGSSLMODE}
     * @throws IllegalArgumentException as {@link #parse(String)}
     */
    public static DatabaseUrl parse(String text, Map<String, String> environment) {
        Objects.requireNonNull(
                text,
                "The database URL is null. If it comes from an environment variable such as DATABASE_URL, set that variable, for"
                        + " example to postgres://user:password@db.example/app.");
        return DatabaseUrlParser.parse(text, environment, new Properties());
    }

    /**
     * Reads the address and the log-in from the present settings of {@code source}; empty if it hides them. It takes no
     * connection from it.
     *
     * @throws IllegalArgumentException if it is to no Postgres database, or fails to tell
     */
    public static Optional<DatabaseUrl> of(DataSource source) {
        return Optional.ofNullable(DataSourceSettings.read(Objects.requireNonNull(source, "source")));
    }

    static String jdbcUrl(List<String> addresses, String database) {
        return "jdbc:postgresql://" + String.join(",", addresses) + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8);
    }

    /** {@code jdbc:postgresql://host:port,host:port/database}; user, password and all parameters are properties. */
    public String jdbcUrl() {
        return jdbcUrl;
    }

    /** A sentence about parameters that were left out; empty if there are none. */
    Optional<String> remark() {
        if (leftOut.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("The database URL has parameters for other clients, which make no difference here: "
                + String.join(", ", leftOut) + "."
                + (leftOut.contains("pgbouncer")
                        ? " If it leads to a pooler, that has to pool by session, or Highlander needs a URL of its own."
                        : ""));
    }

    /** A warning for each file of certificates that {@code psql} would use and the driver does not. Highlander logs them too. */
    public List<Problem> warnings() {
        return warnings;
    }

    /** The number of hosts. */
    int hosts() {
        return jdbcUrl.split(",", -1).length;
    }

    /** A copy of all that is not in {@link #jdbcUrl()}, the password included unless it is in a password file. */
    public Properties properties() {
        Properties copy = new Properties();
        copy.putAll(properties);
        return copy;
    }

    /**
     * All that the driver needs for a connection now, with the password as the password file has it.
     *
     * @param more outranks the properties of this URL
     */
    Properties logIn(Properties more) {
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
    Optional<String> accountOfPassword(Properties more) {
        Properties all = properties();
        all.putAll(more);
        if (passwords == null || PGProperty.PASSWORD.getOrNull(all) != null) {
            return Optional.empty();
        }
        String user = userOf(all);
        return Optional.of(passwords.account(databaseOf(user), user));
    }

    /**
     * The file in which each connection looks for a password that nothing else gives; it need not exist. Empty for a JDBC
     * URL, where the driver looks by itself.
     */
    public Optional<Path> passwordFile() {
        return Optional.ofNullable(passwords).map(PasswordFile::path);
    }

    /** Whether the URL itself has a password. */
    public boolean hasPassword() {
        return hasPassword;
    }

    /** The same with that password. */
    public DatabaseUrl withPassword(String password) {
        Properties more = properties();
        PGProperty.PASSWORD.set(more, Objects.requireNonNull(password, "password"));
        return new DatabaseUrl(jdbcUrl, more, true, null, leftOut, warnings);
    }

    /** The same with other properties. */
    DatabaseUrl withProperties(Properties others) {
        return new DatabaseUrl(jdbcUrl, others, hasPassword, passwords, leftOut, warnings);
    }

    /** {@link #jdbcUrl()}, which has no secrets. */
    @Override
    public String toString() {
        return jdbcUrl;
    }

    // Refusals that all forms share. The origin begins the sentence.

    static void refuseUnknownMode(String origin, String mode) {
        if (!MODES.contains(mode)) {
            throw new IllegalArgumentException(
                    origin + " has an sslmode that does not exist. Use one of " + String.join(", ", MODES) + ".");
        }
    }

    static void refuseNoHost(String origin, String name) {
        if (name.startsWith("/") || name.startsWith("@")) {
            throw new IllegalArgumentException(origin + " names a Unix-domain socket, which the Java driver can't"
                    + " use. Give a host name, such as localhost.");
        }
        if (!name.chars().allMatch(c -> c > ' ' && "/?#@\\\"'<>[]".indexOf(c) < 0)
                || (name.indexOf(':') >= 0 && !LibpqToDriver.isNumericAddress(name))) {
            throw new IllegalArgumentException(
                    origin + " has a host with a character that no host name has. " + LibpqText.ESCAPE);
        }
    }

    static int port(String origin, String digits) {
        int port = digits.length() <= 5 && !digits.isEmpty() && digits.chars().allMatch(c -> c >= '0' && c <= '9')
                ? Integer.parseInt(digits)
                : -1;
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException(
                    origin + " has a port that is not a number from 1 to 65535. " + LibpqText.ESCAPE);
        }
        return port;
    }
}

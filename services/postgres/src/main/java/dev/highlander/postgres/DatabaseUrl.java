package dev.highlander.postgres;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.postgres.internal.url.DataSourceSettings;
import dev.highlander.postgres.internal.url.DatabaseUrlParser;
import dev.highlander.postgres.internal.url.ParsedUrl;
import dev.highlander.postgres.internal.url.PasswordFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;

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
    private final ParsedUrl parsed;

    DatabaseUrl(ParsedUrl parsed) {
        this.parsed = parsed;
    }

    /**
     * Reads {@code text}, with the environment of this process.
     *
     * @throws IllegalArgumentException if it is not the URL of a Postgres database, or asks for something that the driver
     *     can't do; its message says what is wrong and what to write instead
     */
    public static DatabaseUrl parse(String text) {
        return parse(text, System.getenv());
    }

    /**
     * Reads {@code text}.
     *
     * @param environment the variables that supply settings missing from a libpq URL, such as {@code PGHOST} and
     *     {@code PGSSLMODE}
     * @throws IllegalArgumentException as {@link #parse(String)}
     */
    public static DatabaseUrl parse(String text, Map<String, String> environment) {
        Objects.requireNonNull(
                text,
                "The database URL is null. If it comes from an environment variable such as DATABASE_URL, set that variable, for"
                        + " example to postgres://user:password@db.example/app.");
        return new DatabaseUrl(DatabaseUrlParser.parse(text, environment, new Properties()));
    }

    /**
     * Reads the address and the log-in from the present settings of {@code source}, without taking a connection from it.
     *
     * @return empty if the data source hides its settings
     * @throws IllegalArgumentException if it does not lead to a Postgres database, or reading its settings fails
     */
    public static Optional<DatabaseUrl> of(DataSource source) {
        return DataSourceSettings.read(Objects.requireNonNull(source, "source")).map(DatabaseUrl::new);
    }

    /**
     * Returns {@code jdbc:postgresql://host:port,host:port/database}. The user, the password and all parameters are
     * properties.
     */
    public String jdbcUrl() {
        return parsed.jdbcUrl();
    }

    /** A warning for each file of certificates that {@code psql} would use and the driver does not. Highlander logs them too. */
    public List<Problem> warnings() {
        return parsed.warnings();
    }

    /**
     * Returns a copy of all settings that are not in {@link #jdbcUrl()}. It includes the password, unless that is in a
     * password file.
     */
    public Properties properties() {
        return parsed.properties();
    }

    /**
     * The file in which each connection looks up the password if no setting gives one. The file need not exist. Empty for a
     * JDBC URL, because the driver then reads the file itself.
     */
    public Optional<Path> passwordFile() {
        return Optional.ofNullable(parsed.passwords()).map(PasswordFile::path);
    }

    /** Whether the URL itself has a password. */
    public boolean hasPassword() {
        return parsed.hasPassword();
    }

    /** Returns a copy that logs in as {@code user}. */
    public DatabaseUrl withUser(String user) {
        Properties more = properties();
        more.setProperty("user", Objects.requireNonNull(user, "user"));
        return new DatabaseUrl(parsed.withProperties(more));
    }

    /** Returns a copy that logs in with {@code password}. */
    public DatabaseUrl withPassword(String password) {
        return new DatabaseUrl(parsed.withPassword(Objects.requireNonNull(password, "password")));
    }

    /** {@link #jdbcUrl()}, which has no secrets. */
    @Override
    public String toString() {
        return parsed.jdbcUrl();
    }

    ParsedUrl parsed() {
        return parsed;
    }
}

package dev.highlander.postgres.internal.url;

import dev.highlander.internal.settings.WrappingDrivers;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells the forms of a connection string apart, and explains one that has no known form. */
public final class DatabaseUrlParser {
    /** Matches the URL schemes of libpq, of SQLAlchemy (with a driver's name) and of GeoDjango. */
    private static final Pattern LIBPQ =
            Pattern.compile("(?:postgres|postgresql|postgis)(\\+[a-z0-9_]+)?://.*", Pattern.DOTALL);

    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*):.*", Pattern.DOTALL);
    private static final Pattern SUBPROTOCOL = Pattern.compile("jdbc:([a-z][a-z0-9]{0,15}):");

    /** Plugins of the AWS wrapper that supply a fresh password for each connection. */
    private static final Pattern AWS_LOG_IN =
            Pattern.compile("(?i).*[?&]wrapperPlugins=[^&]*(iam|secretsManager|federatedAuth|okta).*", Pattern.DOTALL);

    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?:export\\s+)?[a-z_]+=[\"']?(?:postgres|postgresql|jdbc):.*", Pattern.DOTALL);
    private static final String EXAMPLE =
            "Write postgres://user@host:5432/database or jdbc:postgresql://host:5432/database.";

    private DatabaseUrlParser() {}

    /**
     * Reads {@code given}.
     *
     * @param beside properties that an application gives the driver beside the URL; the URL outranks them
     */
    public static ParsedUrl parse(String given, Map<String, String> environment, Properties beside) {
        String text = unwrapped(given.strip());
        String lower = text.toLowerCase(Locale.ROOT);
        if (lower.startsWith(JdbcUrlParser.SCHEME)) {
            return JdbcUrlParser.read(text, beside);
        }
        if (LIBPQ.matcher(lower).matches()) {
            return libpq(LibpqParser.ofUrl(text.substring(text.indexOf("://") + 1)), environment, beside);
        }
        if (LibpqParser.isPairs(text) && !ASSIGNMENT.matcher(lower).matches()) {
            return libpq(LibpqParser.ofPairs(text), environment, beside);
        }
        throw new IllegalArgumentException(reason(text, lower) + " " + EXAMPLE);
    }

    private static String unwrapped(String url) {
        String text = WrappingDrivers.removedFrom(url);
        if (!text.equals(url) && AWS_LOG_IN.matcher(url).matches()) {
            throw new IllegalArgumentException(
                    "The database URL uses the AWS wrapper to generate the password. Pass connections from that driver to connections(...) instead.");
        }
        return text;
    }

    private static ParsedUrl libpq(Map<String, String> given, Map<String, String> environment, Properties beside) {
        ParsedUrl found = LibpqToDriver.translate(given, environment);
        Properties all = new Properties();
        all.putAll(beside);
        all.putAll(found.properties());
        return found.withProperties(all);
    }

    private static String reason(String text, String lower) {
        if (text.isEmpty()) {
            return "The database URL is empty.";
        }
        if (text.startsWith("\"") || text.startsWith("'")) {
            return "The database URL is in quotes, which became part of it. Leave them out.";
        }
        if (ASSIGNMENT.matcher(lower).matches()) {
            return "The database URL begins with the name of a variable. Leave the name out.";
        }
        if (lower.startsWith("psql ")) {
            return "The database URL is a whole command. Leave psql and the quotes out.";
        }
        if (lower.startsWith("r2dbc:")) {
            return "The database URL is for R2DBC.";
        }
        Matcher other = SCHEME.matcher(text);
        if (other.matches() && text.startsWith("://", other.end(1))) {
            return "The database URL has the scheme \"" + other.group(1) + "\", which is not a Postgres scheme.";
        }
        if (ContainerUrl.isOne(text)) {
            return "The database URL is for Testcontainers, and does not contain the container's address. Give its data source,"
                    + " or the container's own getJdbcUrl().";
        }
        Optional<String> wrapper = WrappingDrivers.unknownIn(text);
        if (wrapper.isPresent()) {
            return "The database URL has the driver \"" + wrapper.get()
                    + "\" in front, which Highlander does not know.";
        }
        if (lower.startsWith("jdbc:")) {
            Matcher kind = SUBPROTOCOL.matcher(lower);
            return "The database URL is a JDBC URL" + (kind.lookingAt() ? " of " + kind.group(1) : "")
                    + ", but not one of Postgres.";
        }
        return "The database URL has no scheme.";
    }
}

package dev.highlander.jdbc.internal.loan;

import static dev.highlander.jdbc.internal.connection.Getters.LENIENT;

import dev.highlander.internal.settings.WrapperSchemes;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes a driver or data source below a pool that wraps another. It may route by thread-local values, as ShardingSphere does. */
final class Wrappers {
    /** These only log or trace, so they count as the driver below them. */
    private static final Pattern OBSERVER =
            Pattern.compile("(com\\.p6spy|net\\.sf\\.log4jdbc|io\\.opentelemetry)\\..*");

    private static final Pattern OBSERVER_SCHEMES = Pattern.compile("^jdbc:((" + WrapperSchemes.OBSERVERS + "):)+");

    /** These classes and URLs count as a database's own, untested driver. The AWS wrapper reconnects inside a call, despite an abort. */
    private static final Pattern LIKE_A_DRIVER = Pattern.compile(
            "(software\\.amazon\\.jdbc|org\\.testcontainers)\\..*|jdbc:(" + WrapperSchemes.AWS + "|tc):.*");

    /** The data source of a driver has one of these getters. */
    private static final Set<String> ADDRESS_GETTERS = Set.of("getUrl", "getURL", "getJdbcUrl", "getDatabaseName");

    /** The driver or wrapper below a pool. If both parts are null, it is an untested driver. */
    record Finding(@Nullable KnownDriver driver, @Nullable String wrapper) {
        static final Finding UNTESTED = new Finding(null, null);
    }

    private Wrappers() {}

    /** Guesses from a URL such as {@code jdbc:tenants:postgresql://db/app}, before a connection can tell. */
    static boolean looksWrapped(String poolUrl) {
        String url = withoutObservers(poolUrl);
        return url.matches("jdbc:([\\w-]+:)+(postgresql|mysql|mariadb|h2):.*")
                && !LIKE_A_DRIVER.matcher(url).matches();
    }

    private static String withoutObservers(String url) {
        return OBSERVER_SCHEMES.matcher(url).replaceFirst("jdbc:");
    }

    static boolean isWrappingDataSource(Object source) {
        String name = source.getClass().getName();
        return !OBSERVER.matcher(name).matches()
                && !name.endsWith(".TermDataSource")
                && ADDRESS_GETTERS.stream().noneMatch(getter -> LENIENT.exists(source, getter));
    }

    /**
     * Examines a connection that a pool has opened. This may wait for the server.
     *
     * @param poolUrl empty if the pool does not tell it
     * @throws SQLException if the connection does not even name its driver, as when a wrapper lacks its thread-local value
     */
    static Finding examine(Connection connection, String poolUrl) throws SQLException {
        Connection inner = belowObservers(connection);
        String name = nameOf(inner);
        String url = withoutObservers(poolUrl);
        if (LIKE_A_DRIVER.matcher(name).matches() || LIKE_A_DRIVER.matcher(url).matches()) {
            return Finding.UNTESTED;
        }
        if (KnownDriver.anyContains(name)) {
            // OpenTelemetry passes an unwrap on, and so may a wrapper below it.
            Driver opener = url.equals(poolUrl) ? null : driverOf(url);
            return opener != null && !KnownDriver.anyContains(opener.getClass().getName())
                    ? new Finding(null, opener.getClass().getName())
                    : new Finding(KnownDriver.of(inner).orElse(null), null);
        }
        boolean wraps = KnownDriver.unwrapAny(inner) != null
                || !libraryOf(nameOf(Abort.driverOf(inner))).equals(libraryOf(name))
                || leadsToAnotherDriver(inner, url);
        return wraps ? new Finding(null, name) : Finding.UNTESTED;
    }

    private static @Nullable Driver driverOf(String url) {
        try {
            return DriverManager.getDriver(url);
        } catch (SQLException _) {
            return null;
        }
    }

    @SuppressWarnings("ReferenceEquality") // a wrapper may equal its connection
    private static Connection belowObservers(Connection connection) {
        if (!OBSERVER.matcher(nameOf(connection)).matches()) {
            return connection;
        }
        Connection inner = Stream.of("getDelegate", "getRealConnection")
                .flatMap(getter -> Stream.ofNullable(LENIENT.value(connection, getter)))
                .map(Connection.class::cast)
                .findFirst()
                .orElseGet(() -> Abort.driverOf(connection));
        return inner == connection ? connection : belowObservers(inner);
    }

    /** Whether the connection reports a URL that belongs to another driver than the one that has opened it. */
    private static boolean leadsToAnotherDriver(Connection connection, String poolUrl) throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        var _ = metaData.getDriverName();
        try {
            String reported = metaData.getURL();
            String owner = DriverManager.getDriver(reported).getClass().getName();
            Driver opener = driverOf(poolUrl);
            return !libraryOf(owner).equals(libraryOf(nameOf(connection)))
                    && (opener == null || !opener.acceptsURL(reported));
        } catch (SQLException | RuntimeException _) {
            return false; // some drivers report no URL, or one that no driver accepts
        }
    }

    /** Names the class that implements a connection. For a proxy, that is its handler. */
    static String nameOf(Connection connection) {
        return PoolSettings.typeOf(
                Proxy.isProxyClass(connection.getClass()) ? Proxy.getInvocationHandler(connection) : connection);
    }

    private static String libraryOf(String className) {
        return className.replaceFirst("^(\\w+\\.\\w+)\\..*", "$1");
    }
}

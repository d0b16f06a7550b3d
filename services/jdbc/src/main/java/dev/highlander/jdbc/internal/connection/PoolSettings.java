package dev.highlander.jdbc.internal.connection;

import static dev.highlander.jdbc.internal.connection.Getters.LENIENT;
import static dev.highlander.jdbc.internal.connection.Getters.STRICT;

import java.lang.reflect.Field;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The URL and the log-in of a data source, read from the getters that pools, drivers and wrappers have. Reading takes no connection.
 *
 * @param source the data source that was read
 * @param url its own URL, or else that of {@code inner}
 * @param inner the settings of the data source that it wraps; null if it has a URL of its own
 */
public record PoolSettings(
        DataSource source, String url, @Nullable PoolSettings inner) {
    public static final String HIKARI = "com.zaxxer.hikari.HikariDataSource";
    public static final String TOMCAT = "org.apache.tomcat.jdbc.pool.DataSource";
    public static final String DBCP = "org.apache.commons.dbcp2.BasicDataSource";
    public static final String TOMCAT_DBCP = "org.apache.tomcat.dbcp.dbcp2.BasicDataSource";
    public static final String C3P0 = "com.mchange.v2.c3p0.ComboPooledDataSource";

    /** A wrapper without getters is asked whether it wraps one of these. */
    private static final List<String> POOLS =
            List.of(HIKARI, TOMCAT, DBCP, TOMCAT_DBCP, C3P0, "io.agroal.api.AgroalDataSource");

    private static final List<String> URLS = List.of("getJdbcUrl", "getUrl", "getURL");
    private static final List<String> USERS =
            List.of("getOverrideDefaultUser", "getUsername", "getUserName", "getUser");
    private static final List<String> PASSWORDS = List.of("getOverrideDefaultPassword", "getPassword");
    private static final List<String> INNER = List.of("getDataSource", "getTargetDataSource", "getWrappedDataSource");
    private static final List<String> SCHEMAS = List.of("getSchema", "getDefaultSchema");
    private static final List<String> INITIAL_SQL =
            List.of("getConnectionInitSql", "getInitSQL", "getConnectionInitSqls", "initialSql");
    private static final List<String> PROPERTIES =
            List.of("getDataSourceProperties", "getDbProperties", "getConnectionProperties", "getProperties");

    /**
     * The values that a data source gives its driver beside the URL. User and password may be blank.
     *
     * @param properties a copy, whose values need not be strings
     */
    public record LogIn(
            Properties properties,
            @Nullable String user,
            @Nullable String password) {
        /** Leaves out the secrets. */
        @Override
        public String toString() {
            return "log-in of " + user;
        }
    }

    /**
     * Reads {@code source}, or the data source that it wraps. Returns nothing if neither has a URL.
     *
     * @param drivers a driver's data source classes. Unwrapping tries these before the classes of pools
     * @throws IllegalArgumentException if a getter fails
     */
    public static Optional<PoolSettings> of(DataSource source, Class<?>... drivers) {
        return find(source, STRICT, drivers);
    }

    /** Returns the URL alone, to tell the kind of database. This reads no secret, and never fails. */
    public static Optional<String> urlOf(DataSource source) {
        try {
            return find(source, LENIENT).map(PoolSettings::url);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the driver's properties beside the URL, or none if they are hidden. This asks no provider of credentials. */
    public static Properties driverPropertiesOf(DataSource source) {
        try {
            return driverProperties(settings(source, LENIENT), LENIENT);
        } catch (IllegalArgumentException _) {
            return new Properties();
        }
    }

    private static Properties driverProperties(Object settings, Getters getters) {
        Properties properties = new Properties();
        Object shown = getters.first(settings, PROPERTIES, _ -> true);
        copy(shown == null ? hiddenProperties(settings) : shown, properties);
        return properties;
    }

    private static Optional<PoolSettings> find(DataSource source, Getters getters, Class<?>... drivers) {
        Object agroal = agroalFactory(source, getters);
        if (agroal != null && getters.value(agroal, "jdbcUrl") instanceof String url) {
            return Optional.of(new PoolSettings(source, url, null));
        }
        Object settings = settings(source, getters);
        if (getters.first(settings, URLS, PoolSettings::isText) instanceof String url) {
            return Optional.of(new PoolSettings(source, url, null));
        }
        return Optional.ofNullable(wrapped(source, settings, getters, drivers))
                .flatMap(wrapped -> find(wrapped, getters, drivers))
                .map(inner -> new PoolSettings(source, inner.url, inner));
    }

    /**
     * Reads the log-in of {@link #source} alone, without that of {@link #inner}. Each call reads anew, since a password may change.
     *
     * @throws IllegalArgumentException if a getter fails
     */
    public LogIn logIn() {
        Object agroal = agroalFactory(source, STRICT);
        if (agroal != null) {
            return new LogIn(ofAgroal(agroal), null, null);
        }
        Object settings = settings(source, STRICT);
        // The properties of an unstarted type are set on the inner data source.
        Properties properties =
                unstartedType(settings, STRICT) == null ? driverProperties(settings, STRICT) : new Properties();
        Object provider = STRICT.value(settings, "getCredentialsProvider");
        Object credentials = provider == null ? settings : STRICT.value(provider, "getCredentials");
        return new LogIn(properties, string(credentials, USERS), string(credentials, PASSWORDS));
    }

    /** The schema that {@link #source} sets on each connection. */
    public Optional<String> schema() {
        return Optional.ofNullable((String) LENIENT.first(source, SCHEMAS, PoolSettings::isText));
    }

    /** The statements that {@link #source} executes on each new connection. */
    public List<String> initialSql() {
        Object agroal = agroalFactory(source, LENIENT);
        Object sql = LENIENT.first(agroal == null ? settings(source, LENIENT) : agroal, INITIAL_SQL, _ -> true);
        Stream<?> all = sql instanceof Collection<?> several ? several.stream() : Stream.ofNullable(sql);
        return all.map(String::valueOf).toList();
    }

    /** Names the class of {@code source} for a message. A proxy that a framework has generated gets the name of the class behind it. */
    public static String typeOf(Object source) {
        return source.getClass().getName().replaceFirst("\\$\\$.*", "");
    }

    /** Tomcat's pool hides its password, but its pool properties show it. */
    private static Object settings(DataSource source, Getters getters) {
        Object tomcat = getters.value(source, "getPoolProperties");
        return tomcat == null ? source : tomcat;
    }

    private static @Nullable Object agroalFactory(DataSource source, Getters getters) {
        return getters.value(
                source, "getConfiguration", "connectionPoolConfiguration", "connectionFactoryConfiguration");
    }

    /** Agroal is the pool of Quarkus. Its security providers make user and password anew each time. */
    private static Properties ofAgroal(Object factory) {
        Properties all = new Properties();
        copy(STRICT.value(factory, "jdbcProperties"), all);
        List<Object> identity = new ArrayList<>();
        Object principal = STRICT.value(factory, "principal");
        if (principal != null) {
            identity.add(principal);
        }
        if (STRICT.value(factory, "credentials") instanceof Collection<?> credentials) {
            identity.addAll(credentials);
        }
        for (Object part : identity) {
            copy(securityProperties(factory, part), all);
        }
        return all;
    }

    private static @Nullable Object securityProperties(Object factory, Object part) {
        if (STRICT.value(factory, "securityProviders") instanceof Collection<?> providers) {
            for (Object provider : providers) {
                Object made = STRICT.call(provider, "getSecurityProperties", part);
                if (made != null) {
                    return made;
                }
            }
        }
        return null;
    }

    /** DBCP keeps the properties of the driver, such as {@code sslmode}, in a field without a public getter. */
    private static @Nullable Object hiddenProperties(Object settings) {
        for (Class<?> each = settings.getClass(); each != null; each = each.getSuperclass()) {
            try {
                Field field = each.getDeclaredField("connectionProperties");
                field.setAccessible(true);
                return field.get(settings);
            } catch (NoSuchFieldException e) {
                // A superclass may have it, unless this is a version of DBCP that has renamed it.
                if (each.getName().matches(".*dbcp\\d*\\.BasicDataSource")) {
                    throw unreadable(settings, "it has no field connectionProperties", e);
                }
            } catch (ReflectiveOperationException | RuntimeException e) {
                throw unreadable(settings, "its connectionProperties are hidden", e);
            }
        }
        return null;
    }

    @SuppressWarnings("ReferenceEquality")
    private static @Nullable DataSource wrapped(
            DataSource source, Object settings, Getters getters, Class<?>[] drivers) {
        if (getters.first(settings, INNER, each -> each instanceof DataSource && each != source)
                instanceof DataSource inner) {
            return inner;
        }
        String type = unstartedType(settings, getters);
        if (type != null) {
            return unstarted(settings, type);
        }
        List<Class<?>> candidates = new ArrayList<>(List.of(drivers));
        POOLS.forEach(pool -> load(pool, source).ifPresent(candidates::add));
        return candidates.stream()
                .flatMap(candidate -> unwrap(source, candidate).stream())
                .filter(inner -> inner != source)
                .findFirst()
                .orElse(null);
    }

    /** HikariCP may know only the class of a data source. It creates the data source at its first connection. */
    private static @Nullable String unstartedType(Object settings, Getters getters) {
        return getters.value(settings, "getDataSourceClassName") instanceof String type && !type.isBlank()
                ? type
                : null;
    }

    /** Creates the data source with HikariCP's own code, so that the properties mean the same. */
    private static DataSource unstarted(Object settings, String type) {
        try {
            ClassLoader loader = settings.getClass().getClassLoader();
            DataSource made = Class.forName(type, true, loader)
                    .asSubclass(DataSource.class)
                    .getDeclaredConstructor()
                    .newInstance();
            Class.forName("com.zaxxer.hikari.util.PropertyElf", true, loader)
                    .getMethod("setTargetFromProperties", Object.class, Properties.class)
                    .invoke(null, made, STRICT.value(settings, "getDataSourceProperties"));
            return made;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            throw unreadable(settings, "its " + type + " can't be made", e);
        }
    }

    /** Returns {@code source} if it is a pool of the named class, or else such a pool that it wraps. */
    static Optional<DataSource> pool(DataSource source, String type) {
        return load(type, source).flatMap(pool -> pool.isInstance(source) ? Optional.of(source) : unwrap(source, pool));
    }

    private static Optional<Class<?>> load(String type, DataSource beside) {
        try {
            return Optional.of(Class.forName(type, false, beside.getClass().getClassLoader()));
        } catch (ClassNotFoundException | LinkageError _) {
            return Optional.empty();
        }
    }

    private static Optional<DataSource> unwrap(DataSource source, Class<?> type) {
        try {
            return source.isWrapperFor(type) && source.unwrap(type) instanceof DataSource inner
                    ? Optional.of(inner)
                    : Optional.empty();
        } catch (SQLException | RuntimeException | LinkageError _) {
            return Optional.empty(); // the wrapper does not support unwrapping
        }
    }

    private static boolean isText(Object value) {
        return value instanceof String text && !text.isBlank();
    }

    private static @Nullable String string(@Nullable Object from, List<String> getters) {
        return from != null && STRICT.first(from, getters, _ -> true) instanceof String text ? text : null;
    }

    private static void copy(@Nullable Object from, Properties to) {
        if (from instanceof Properties properties) {
            to.putAll(properties);
        }
    }

    /** Leaves out the URL, which may contain a password. */
    @Override
    public String toString() {
        return "settings of a " + typeOf(source);
    }

    /** Only users of advisory locks see this error. A node on tables takes a connection from such a data source instead. */
    public static IllegalArgumentException unreadable(Object source, String why, @Nullable Throwable cause) {
        return new IllegalArgumentException(
                "The settings of the data source, a " + typeOf(source) + ", can't be read: " + why
                        + ". Give a url(...), or connections(...) that makes new connections outside of any pool.",
                cause);
    }
}

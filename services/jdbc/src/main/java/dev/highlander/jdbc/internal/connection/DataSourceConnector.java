package dev.highlander.jdbc.internal.connection;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Connections to where a data source leads.
 *
 * <p>An exhausted pool must not cost a node its keys. So the URL and the log-in of the usual pools are read, and the
 * connection is made beside the pool. Any other data source gives a connection, which is kept. So does a pool that does more
 * than to log in, since Highlander would look for its tables in another schema.
 */
public final class DataSourceConnector implements Connector {
    private final DataSource source;

    /** A kind of pool, its getters for the log-in, and the getters of settings that only the pool itself can apply. */
    private record Pool(String type, String url, String user, String password, String properties, List<String> more) {}

    private static final List<Pool> POOLS = List.of(
            new Pool(
                    "com.zaxxer.hikari.HikariDataSource",
                    "getJdbcUrl",
                    "getUsername",
                    "getPassword",
                    "getDataSourceProperties",
                    List.of(
                            "getCatalog",
                            "getSchema",
                            "getConnectionInitSql",
                            "getCredentialsProvider",
                            "getDataSource",
                            "getDataSourceClassName")),
            new Pool(
                    "org.apache.tomcat.jdbc.pool.DataSource",
                    "getUrl",
                    "getUsername",
                    "getPoolProperties.getPassword", // the pool's own getter hides it
                    "getDbProperties",
                    List.of("getDefaultCatalog", "getInitSQL", "getDataSource")));

    public DataSourceConnector(DataSource source) {
        this.source = source;
    }

    @Override
    public Connection open() throws SQLException {
        Optional<UrlConnector> beside = besideThePool();
        return beside.isPresent() ? beside.get().open() : source.getConnection();
    }

    @Override
    public String where() {
        return besideThePool().map(UrlConnector::where).orElse(source.getClass().getSimpleName());
    }

    /** Read anew each time, since a password may change. */
    private Optional<UrlConnector> besideThePool() {
        for (Pool pool : POOLS) {
            try {
                Class<?> type =
                        Class.forName(pool.type, false, source.getClass().getClassLoader());
                Object found =
                        type.isInstance(source) ? source : source.isWrapperFor(type) ? source.unwrap(type) : null;
                if (found != null) {
                    return read(pool, type, found);
                }
            } catch (ReflectiveOperationException | SQLException | RuntimeException | LinkageError e) {
                // It is another kind, or does not tell.
            }
        }
        return Optional.empty();
    }

    private static Optional<UrlConnector> read(Pool pool, Class<?> type, Object from)
            throws ReflectiveOperationException {
        for (String setting : pool.more) {
            if (read(type, from, setting) != null) {
                return Optional.empty();
            }
        }
        if (!(read(type, from, pool.url) instanceof String url) || !hasDriver(url)) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        if (read(type, from, pool.properties) instanceof Properties more) {
            properties.putAll(more);
        }
        if (read(type, from, pool.user) instanceof String user) {
            properties.put("user", user);
        }
        if (read(type, from, pool.password) instanceof String password) {
            properties.put("password", password);
        }
        return Optional.of(new UrlConnector(url, properties));
    }

    /**
     * Calls one getter after the other, as {@code type} declares them, since the class of the object may be hidden. Null if
     * this version of the pool lacks one.
     */
    private static @Nullable Object read(Class<?> type, Object from, String getters)
            throws ReflectiveOperationException {
        Class<?> declared = type;
        Object value = from;
        for (String getter : getters.split("\\.", -1)) {
            Method method;
            try {
                method = declared.getMethod(getter);
            } catch (NoSuchMethodException e) {
                return null;
            }
            value = method.invoke(value);
            declared = method.getReturnType();
        }
        return value;
    }

    private static boolean hasDriver(String url) {
        try {
            return DriverManager.getDriver(url) != null;
        } catch (SQLException e) {
            return false;
        }
    }
}

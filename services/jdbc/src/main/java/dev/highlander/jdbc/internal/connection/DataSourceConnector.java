package dev.highlander.jdbc.internal.connection;

import dev.highlander.jdbc.internal.connection.PoolSettings.LogIn;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;

/**
 * Opens connections to the database of a data source.
 *
 * <p>An exhausted pool must not cost a node its keys, so a connection is made outside the pool where that is safe. That is safe
 * only if the pool does nothing but log in: otherwise Highlander might look for its tables in another schema. From any other
 * data source, the node takes one connection and keeps it.
 */
public final class DataSourceConnector implements Connector {
    /** A kind of pool, and the getters of all settings that only the pool itself can apply. */
    private record Pool(String type, List<String> ownSettings) {}

    private static final List<Pool> POOLS = List.of(
            new Pool(
                    PoolSettings.HIKARI,
                    List.of(
                            "getCatalog",
                            "getSchema",
                            "getConnectionInitSql",
                            "getCredentialsProvider",
                            "getDataSource",
                            "getDataSourceClassName")),
            new Pool(PoolSettings.TOMCAT, List.of("getDefaultCatalog", "getInitSQL", "getDataSource")));

    private final DataSource source;

    public DataSourceConnector(DataSource source) {
        this.source = source;
    }

    @Override
    public Connection open() throws SQLException {
        Optional<UrlConnector> beside = besideThePool();
        return beside.isPresent() ? beside.get().open() : source.getConnection();
    }

    @Override
    public boolean borrows() {
        return besideThePool().isEmpty();
    }

    @Override
    public Properties driverProperties() {
        return besideThePool()
                .map(UrlConnector::driverProperties)
                .orElseGet(() -> PoolSettings.driverPropertiesOf(source));
    }

    @Override
    public String where() {
        return PoolSettings.urlOf(source)
                .map(PublicUrl::of)
                .orElseGet(() -> "the data source " + PoolSettings.typeOf(source));
    }

    /** Reads the pool anew each time, since a password may change. */
    private Optional<UrlConnector> besideThePool() {
        try {
            for (Pool kind : POOLS) {
                Optional<DataSource> found = PoolSettings.pool(source, kind.type);
                if (found.isPresent()) {
                    return found.filter(pool -> Getters.STRICT.first(pool, kind.ownSettings, _ -> true) == null)
                            .flatMap(PoolSettings::of)
                            .filter(settings -> settings.inner() == null && hasDriver(settings.url()))
                            .map(DataSourceConnector::connector);
                }
            }
        } catch (RuntimeException | LinkageError _) {
            // The pool does not expose its settings.
        }
        return Optional.empty();
    }

    private static UrlConnector connector(PoolSettings settings) {
        LogIn logIn = settings.logIn();
        if (logIn.user() != null) {
            logIn.properties().put("user", logIn.user());
        }
        if (logIn.password() != null) {
            logIn.properties().put("password", logIn.password());
        }
        return new UrlConnector(settings.url(), logIn.properties());
    }

    private static boolean hasDriver(String url) {
        try {
            return DriverManager.getDriver(url) != null;
        } catch (SQLException _) {
            return false;
        }
    }
}

package dev.highlander.jdbc.internal.connection;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The drivers that are tested with a frozen server. */
public enum KnownDriver {
    POSTGRES(
            "org.postgresql.",
            "jdbc.PgConnection",
            "prepareStatement",
            "prepareCall",
            "close",
            "isReadOnly",
            "getWarnings",
            "getQueryTimeout",
            "setQueryTimeout",
            "getGeneratedKeys"),
    MYSQL("com.mysql.", "cj.jdbc.ConnectionImpl", "getQueryTimeout", "setQueryTimeout"),
    /** Connector/J's connection for a URL with several hosts. It replaces its session after a failure, even inside a getter. */
    MYSQL_FAILOVER("com.mysql.", "cj.jdbc.JdbcConnection"),
    MARIADB("org.mariadb.", "jdbc.Connection", "isReadOnly", "getQueryTimeout", "setQueryTimeout"),
    H2("org.h2.", "jdbc.JdbcConnection", "getWarnings");

    private static final Set<String> LOCAL_IN_ALL = Set.of(
            "createStatement",
            "getAutoCommit",
            "clearWarnings",
            "getConnection",
            "getMaxRows",
            "setMaxRows",
            "getFetchSize",
            "setFetchSize",
            "getUpdateCount",
            "getResultSet",
            "clearBatch");

    private final String packagePrefix;
    private final String connectionName;

    @SuppressWarnings("ImmutableEnumChecker") // made by Set.of
    private final Set<String> localMethods;

    /** The class of the driver's connections, as the loader of another class sees it. */
    @SuppressWarnings("ImmutableEnumChecker") // only a cache
    private final ClassValue<Optional<Class<?>>> connectionClass = new ClassValue<>() {
        @Override
        protected Optional<Class<?>> computeValue(Class<?> beside) {
            try {
                return Optional.of(Class.forName(connectionName, false, beside.getClassLoader()));
            } catch (ClassNotFoundException | LinkageError _) {
                return Optional.empty();
            }
        }
    };

    KnownDriver(String packagePrefix, String connectionName, String... localMethods) {
        this.packagePrefix = packagePrefix;
        this.connectionName = packagePrefix + connectionName;
        this.localMethods = Set.of(localMethods);
    }

    /** Empty for a wrapper, and for a driver's special connections, such as those that balance their load. */
    public static Optional<KnownDriver> of(Connection connection) {
        return Stream.of(values()).filter(each -> each.isOwn(connection)).findAny();
    }

    public boolean isOwn(Connection connection) {
        return this == MYSQL_FAILOVER
                ? DriverSocket.ownerOf(connection)
                        .getClass()
                        .getName()
                        .equals("com.mysql.cj.jdbc.ha.FailoverConnectionProxy")
                : connectionName.equals(connection.getClass().getName());
    }

    public static boolean anyContains(String className) {
        return Stream.of(values()).anyMatch(each -> className.startsWith(each.packagePrefix));
    }

    /** Like {@link #unwrap}, for whichever driver it is. */
    public static @Nullable Connection unwrapAny(Connection handle) {
        for (KnownDriver each : values()) {
            Connection real = each.unwrap(handle);
            if (real != null) {
                return real;
            }
        }
        return null;
    }

    /** Returns this driver's own connection, if {@code handle} leads to it. The question makes a lazy connection connect. */
    public @Nullable Connection unwrap(Connection handle) {
        Optional<Class<?>> visible = connectionClass.get(handle.getClass());
        Class<?> type = (visible.isPresent() ? visible : connectionClass.get(KnownDriver.class)).orElse(null);
        if (type == null) {
            return null;
        }
        try {
            if (type.isInstance(handle)) {
                return handle;
            }
            return handle.isWrapperFor(type) ? (Connection) handle.unwrap(type) : null;
        } catch (SQLException | RuntimeException | AbstractMethodError _) {
            return null; // it is closed, or does not unwrap
        }
    }

    /** Whether this method of a connection or a statement never reaches the server. The close of a connection is not meant. */
    public boolean isLocal(String method) {
        return this != MYSQL_FAILOVER && (LOCAL_IN_ALL.contains(method) || localMethods.contains(method));
    }
}

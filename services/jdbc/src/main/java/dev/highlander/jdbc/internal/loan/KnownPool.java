package dev.highlander.jdbc.internal.loan;

import static dev.highlander.jdbc.internal.connection.Getters.LENIENT;

import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The data sources whose own code works alike on all threads. Agroal is left out, because under JTA it binds a connection to the
 * transaction of a thread.
 */
public enum KnownPool {
    HIKARI,
    TOMCAT,
    DBCP,
    C3P0,
    /** The Postgres driver's own data source, which keeps no connections. */
    UNPOOLED;

    /** Null for a subclass, which may choose a connection by the current thread. */
    public static @Nullable KnownPool of(Class<?> type) {
        return switch (type.getName()) {
            case PoolSettings.HIKARI -> HIKARI;
            case PoolSettings.TOMCAT -> TOMCAT;
            case PoolSettings.DBCP, PoolSettings.TOMCAT_DBCP -> DBCP;
            case PoolSettings.C3P0 -> C3P0;
            case "org.postgresql.ds.PGSimpleDataSource" -> UNPOOLED;
            default -> null;
        };
    }

    /** Names a class that {@code pool} calls on a borrower's thread, and that is not of the pool's library. */
    Optional<String> hookIn(DataSource pool) {
        Stream<String> hooks = switch (this) {
            case TOMCAT ->
                Stream.of(interceptors(pool), classesOf(pool, "getValidator"), wrapperBelow(pool))
                        .flatMap(each -> each);
            case DBCP -> classesOf(pool, "getConnectionFactoryClassName");
            case C3P0 -> classesOf(pool, "getConnectionCustomizerClassName", "getConnectionTesterClassName");
            case HIKARI, UNPOOLED -> Stream.empty();
        };
        return hooks.filter(name -> !name.matches("(org\\.apache\\.(tomcat|commons\\.dbcp2)|com\\.mchange)\\..*"))
                .findFirst();
    }

    /** Reads a list such as {@code ConnectionState;shop.Schemas(a=b)}. Tomcat looks for a name without a package in its own. */
    private static Stream<String> interceptors(DataSource pool) {
        return classesOf(pool, "getJdbcInterceptors")
                .flatMap(all -> Stream.of(all.split(";", -1)))
                .map(each -> each.split("\\(", 2)[0].strip())
                .filter(name -> name.contains("."));
    }

    private static Stream<String> wrapperBelow(DataSource pool) {
        return Stream.ofNullable(LENIENT.value(pool, "getDataSource"))
                .filter(Wrappers::isWrappingDataSource)
                .map(PoolSettings::typeOf);
    }

    private static Stream<String> classesOf(DataSource pool, String... getters) {
        return Stream.of(getters)
                .flatMap(getter -> Stream.ofNullable(LENIENT.value(pool, getter)))
                .map(hook -> hook instanceof String name ? name.strip() : PoolSettings.typeOf(hook))
                .filter(name -> !name.isEmpty());
    }

    /** Returns the connection directly below the pool's {@code handle}. In three pools, {@code unwrap} returns another one. */
    Connection below(Connection handle) {
        Object below = switch (this) {
            case TOMCAT -> belowTomcat(handle);
            case DBCP -> LENIENT.value(handle, "getInnermostDelegateInternal");
            case C3P0 -> rawConnectionOf(handle);
            case HIKARI, UNPOOLED -> Abort.driverOf(handle);
        };
        return below instanceof Connection connection ? connection : handle;
    }

    /** From 11.0.30 on, the getter returns the handle itself, and {@code unwrap} returns the connection directly below. */
    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Object belowTomcat(Connection handle) {
        Object below = LENIENT.value(handle, "getConnection");
        return below == handle ? Abort.driverOf(handle) : below;
    }

    /** c3p0 shows that connection only to a method that it calls itself, so this passes a method that returns its argument. */
    private static Object rawConnectionOf(Connection handle) {
        try {
            Class<?> type = handle.getClass();
            Method identity = Objects.class.getMethod("requireNonNull", Object.class);
            Object[] arguments = {type.getField("RAW_CONNECTION").get(null)};
            return type.getMethod("rawConnectionOperation", Method.class, Object.class, Object[].class)
                    .invoke(handle, identity, null, arguments);
        } catch (ReflectiveOperationException _) {
            return Abort.driverOf(handle);
        }
    }
}

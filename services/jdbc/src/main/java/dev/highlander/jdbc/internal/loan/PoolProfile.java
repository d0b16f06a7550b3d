package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.connection.DriverSocket;
import dev.highlander.jdbc.internal.connection.Getters;
import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.fence.Fence;
import dev.highlander.jdbc.internal.loan.Route.Detached;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The facts about one known pool. It chooses the {@link Route} of each connection, and warns of code that needs its thread. */
final class PoolProfile {
    private static final Map<DataSource, PoolProfile> OF_POOLS = Collections.synchronizedMap(new WeakHashMap<>());

    /** With these, a call can wait for something other than its socket: a new socket, a cancel or a file. */
    private static final Pattern OTHER_WAIT =
            Pattern.compile("(?i)\\b(autoReconnect\\w*|queryTimeout|allowLoadLocalInfile\\w*)=(?!false|0)");

    private final KnownPool kind;
    private final String url;
    private final boolean hasOtherWait;
    private final boolean cachesStatements;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** By the name of the class below the pool. */
    private final Map<String, Route> routes = new ConcurrentHashMap<>();

    private final @Nullable String hook;
    private volatile @Nullable String wrapper;

    private PoolProfile(DataSource pool, KnownPool kind) {
        this.kind = kind;
        this.url = PoolSettings.urlOf(pool).orElse("");
        this.hook = kind.hookIn(pool).orElse(null);
        String settings = url + " " + PoolSettings.driverPropertiesOf(pool);
        this.hasOtherWait = OTHER_WAIT.matcher(settings).find();
        this.cachesStatements = kind == KnownPool.C3P0
                && Stream.of("getMaxStatements", "getMaxStatementsPerConnection")
                        .anyMatch(getter -> !Integer.valueOf(0).equals(Getters.LENIENT.value(pool, getter)));
    }

    /** Null until {@link #read} has returned for this pool. */
    static @Nullable PoolProfile cached(DataSource pool) {
        return OF_POOLS.get(pool);
    }

    /** This may wait for the server, because the getters of DBCP and c3p0 share a lock with the start of the pool. */
    static PoolProfile read(DataSource pool, KnownPool kind) {
        PoolProfile read = new PoolProfile(pool, kind);
        return Objects.requireNonNullElse(OF_POOLS.putIfAbsent(pool, read), read);
    }

    /** HikariCP opens connections on threads of its own, so nothing below it can rely on the thread of a borrow. */
    boolean mayDetachBorrow() {
        return kind == KnownPool.HIKARI
                || (hook == null && wrapper == null && !(routes.isEmpty() && Wrappers.looksWrapped(url)));
    }

    /** Null unless a connection of the same class has been examined. */
    @Nullable
    Route knownRouteOf(Connection below) {
        return hook != null ? Route.IN_PLACE : routes.get(below.getClass().getName());
    }

    /** This may wait for the server. */
    Route examine(Connection below) {
        try {
            Route route = routeOf(below, Wrappers.examine(below, url));
            routes.put(below.getClass().getName(), route);
            return route;
        } catch (SQLException | RuntimeException | LinkageError _) {
            // Wrong rows are worse than a halt. The next borrow asks again, because this connection may just be broken.
            wrapper = Wrappers.nameOf(below);
            return Route.IN_PLACE;
        }
    }

    private Route routeOf(Connection below, Wrappers.Finding finding) throws SQLException {
        wrapper = finding.wrapper();
        if (finding.wrapper() != null) {
            return Route.IN_PLACE;
        }
        KnownDriver driver = finding.driver();
        if (driver == null) {
            return Route.UNTESTED;
        }
        Connection own = Objects.requireNonNullElse(driver.unwrap(below), below);
        DriverSocket socket = Fence.socketOf(own);
        if (socket == null || !socket.endsCalls() || hasOtherWait || cachesStatements) {
            return new Route(cachesStatements ? Detached.REMOTE_OR_CACHED : Detached.REMOTE, driver, null);
        }
        return new Route(
                kind == KnownPool.HIKARI ? Detached.BEYOND_SOCKET : Detached.BEYOND_SOCKET_OR_CLOSE,
                driver,
                url.isEmpty() ? null : own.getMetaData().getURL());
    }

    void warnOnceOfCallsInPlace(DataSource pool, String key) {
        if (!hasWarned.getAndSet(true)) {
            LoanLog.LOG.log(
                    Level.WARNING,
                    "The singleton " + key + " uses the pool " + PoolSettings.typeOf(pool) + ", which calls "
                            + (hook != null ? hook : wrapper)
                            + ". That code may need thread-local values, so its calls stay on their thread, where a silent database can"
                            + " block them until this JVM is halted. If it needs none, use TermDataSource.ofPool(dataSource). Otherwise set"
                            + " the driver's socketTimeout and connectTimeout to 1 s for loops, jobs and handlers alike, which fails each"
                            + " slower statement. Most pools then need one more setting: see \"Hooks and wrapping drivers\" in the manual.");
        }
    }
}

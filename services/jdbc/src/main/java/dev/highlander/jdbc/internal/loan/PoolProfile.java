package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.connection.KnownDriver;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.connection.PoolSettings;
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
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The facts about one known pool. It chooses the {@link Route} of each connection, and warns of code that needs its thread. */
final class PoolProfile {
    private static final Map<DataSource, PoolProfile> OF_POOLS = Collections.synchronizedMap(new WeakHashMap<>());

    /** With these, a small request can wait for something that no abort is known to end: another socket, a cancel or a file. */
    private static final Pattern UNTESTED_SETTING = Pattern.compile(
            "(?i)\\b(socketFactory|autoReconnect\\w*|queryTimeout|allowLoadLocalInfile\\w*)=(?!false|0)");

    private static final Pattern SSL_MODE = Pattern.compile("\\bsslmode=(\\w*)");

    private final KnownPool kind;
    private final String url;
    private final boolean hasUntestedSetting;
    private final boolean mayBeEncrypted;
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
        this.hasUntestedSetting = UNTESTED_SETTING.matcher(settings).find();
        this.mayBeEncrypted = SSL_MODE.matcher(settings)
                .results()
                .map(mode -> !mode.group(1).equalsIgnoreCase("disable"))
                .reduce(Boolean::logicalOr)
                .orElse(true);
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
            Route route = routeOf(Wrappers.examine(below, url));
            routes.put(below.getClass().getName(), route);
            return route;
        } catch (SQLException | RuntimeException | LinkageError e) {
            // Wrong rows are worse than a halt. The next borrow asks again, because this connection may just be broken.
            wrapper = Wrappers.nameOf(below);
            return Route.IN_PLACE;
        }
    }

    private Route routeOf(Wrappers.Finding finding) {
        wrapper = finding.wrapper();
        if (finding.wrapper() != null) {
            return Route.IN_PLACE;
        }
        KnownDriver driver = finding.driver();
        if (driver == null) {
            return Route.UNTESTED;
        }
        Route tested = Route.of(kind, driver, mayBeEncrypted);
        return tested.trustsAbort() && hasUntestedSetting ? new Route(Route.Detached.REMOTE, driver, false) : tested;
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

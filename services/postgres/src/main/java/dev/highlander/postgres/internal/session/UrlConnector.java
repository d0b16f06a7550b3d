package dev.highlander.postgres.internal.session;

import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.WakeableSocketFactory;
import dev.highlander.postgres.internal.text.DatabaseEncoding;
import dev.highlander.postgres.internal.url.ClientCertificate;
import dev.highlander.postgres.internal.url.DataSourceSettings;
import dev.highlander.postgres.internal.url.DriverSettings;
import dev.highlander.postgres.internal.url.ParsedUrl;
import dev.highlander.postgres.internal.url.PoolSetup;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.PGProperty;

/** Makes connections from a URL, or to the database of a data source without taking them from it. */
public final class UrlConnector implements Connector {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");
    /** A property that older drivers do not have, so {@link PGProperty} may lack it. */
    private static final String CLASS_LOADER_STRATEGY = "classLoaderStrategy";

    /**
     * The connectors that are connecting, by ticket. The driver creates the socket factory itself, and can pass it only a
     * string.
     */
    private static final Map<String, UrlConnector> BY_TICKET = new ConcurrentHashMap<>();

    private static final AtomicLong LAST_TICKET = new AtomicLong();

    /** The warnings that are in the log already. */
    private static final Set<Problem> LOGGED = ConcurrentHashMap.newKeySet();

    private final Supplier<ParsedUrl> source;
    private volatile ParsedUrl url;
    private final PoolSetup pool;
    private final Properties more;
    private final String node;
    /** The last socket of an attempt that is under way. */
    private volatile @Nullable WakeableSocket socket;

    private volatile boolean cancelled;

    public UrlConnector(ParsedUrl url, Properties more, String node) {
        this(() -> url, PoolSetup.NONE, more, node);
    }

    /** {@code source} is asked at once, so that an error is reported early, and again before each connection. */
    private UrlConnector(Supplier<ParsedUrl> source, PoolSetup pool, Properties more, String node) {
        this.source = source;
        this.pool = pool;
        this.url = source.get();
        this.more = more;
        this.node = node;
        for (Problem warning : url.warnings()) {
            if (LOGGED.add(warning)) {
                LOG.log(System.Logger.Level.WARNING, warning.what() + " " + warning.remedy());
            }
        }
    }

    /** Connects as {@code source} would at that moment. */
    public static UrlConnector of(DataSource source, Properties more, String node, Lease lease) {
        Supplier<ParsedUrl> present = () -> {
            ParsedUrl url = DataSourceSettings.read(source)
                    .orElseThrow(() -> PoolSettings.unreadable(
                            source, "it has no getJdbcUrl() or getUrl(), and wraps none that has", null));
            DriverSettings.refuseContradictions(url, more, lease);
            return url;
        };
        return new UrlConnector(present, DataSourceSettings.setup(source), more, node);
    }

    @Override
    public Connector forVisitor(String name) {
        return new UrlConnector(source, pool, more, name);
    }

    @Override
    public Link connect(long timeoutMillis) throws Exception {
        url = source.get();
        Properties properties = url.logIn(more);
        // The driver takes whole seconds. The session sets the exact limit as soon as it can.
        DriverSettings.limit(properties, Duration.ofSeconds(Math.max(1, (timeoutMillis + 999) / 1000)), url.hosts());
        PGProperty.APPLICATION_NAME.set(properties, DatabaseEncoding.ofSession(node));
        if (!"0".equals(PGProperty.PREPARE_THRESHOLD.getOrNull(properties))) {
            PGProperty.PREPARE_THRESHOLD.set(properties, 1);
        }
        setUnlessGiven(properties, PGProperty.TCP_KEEP_ALIVE, "true");
        if (url.hosts() > 1) {
            setUnlessGiven(properties, PGProperty.TARGET_SERVER_TYPE, "primary");
            // The driver remembers standbys and failures for ten seconds, so it would skip a server that is back or was
            // promoted. Use -1, because with 0 it still remembers them within the same millisecond.
            setUnlessGiven(properties, PGProperty.HOST_RECHECK_SECONDS, "-1");
        }
        if (PGProperty.SOCKET_FACTORY.getOrNull(properties) != null || hasSocksProxy() || !driverFindsOurSockets()) {
            return new Link(open(properties), Waker.NONE);
        }
        String ticket = Long.toString(LAST_TICKET.incrementAndGet());
        PGProperty.SOCKET_FACTORY.set(properties, WakeableSocketFactory.class.getName());
        PGProperty.SOCKET_FACTORY_ARG.set(properties, ticket);
        properties.putIfAbsent(CLASS_LOADER_STRATEGY, "driver-first");
        BY_TICKET.put(ticket, this);
        try {
            Connection connection = open(properties);
            WakeableSocket last = socket;
            return new Link(connection, last == null ? Waker.NONE : last);
        } finally {
            BY_TICKET.remove(ticket);
            socket = null;
        }
    }

    /** Hands a new socket to the connector that gave the driver {@code ticket}. */
    public static void connectsBy(WakeableSocket made, String ticket) {
        UrlConnector connector = BY_TICKET.get(ticket);
        if (connector != null) {
            connector.socket = made;
            if (connector.cancelled) {
                connector.cancel();
            }
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        WakeableSocket last = socket;
        try {
            if (last != null) {
                last.close();
            }
        } catch (IOException _) {
            // The socket is being discarded anyway.
        }
    }

    /** With a SOCKS proxy, the driver lets the proxy look up the server. Only the JVM's own sockets use a proxy. */
    private static boolean hasSocksProxy() {
        return !System.getProperty("socksProxyHost", "").isBlank();
    }

    /**
     * The driver's class loader may not see Highlander's classes, as in application servers and in the dev mode of Quarkus.
     * Newer drivers then ask the thread's class loader. Older ones don't, so their sockets can't be woken.
     */
    private static boolean driverFindsOurSockets() {
        if (PGProperty.forName(CLASS_LOADER_STRATEGY) != null) {
            return true;
        }
        Class<?> ours = WakeableSocketFactory.class;
        try {
            return Class.forName(ours.getName(), false, Driver.class.getClassLoader()) == ours;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }

    private static void setUnlessGiven(Properties properties, PGProperty property, String value) {
        if (property.getOrNull(properties) == null) {
            property.set(properties, value);
        }
    }

    /** Calls the driver directly, because the driver manager would also try all other drivers, and would log the attempt. */
    private Connection open(Properties properties) throws Exception {
        @Nullable Connection connection;
        try {
            connection = new Driver().connect(url.jdbcUrl(), properties);
        } catch (SQLException e) {
            Optional<Problem> ofKey =
                    ClientCertificate.unreadable(e, properties).or(() -> unsentCertificate(e));
            throw ofKey.isPresent() ? new RefusedException(ofKey.get(), e) : explained(e);
        }
        if (connection == null) {
            throw new RefusedException(
                    Problems.noConnection("The Postgres driver does not accept the URL " + url + "."));
        }
        return connection;
    }

    /** Adds why no client certificate was sent, if the server's rules refused the log-in. */
    private Optional<Problem> unsentCertificate(SQLException e) {
        if (!"28000".equals(e.getSQLState())) {
            return Optional.empty();
        }
        Problem refusal = Problems.of(e, where());
        return url.warnings().stream()
                .filter(warning -> warning.code().equals(ClientCertificate.CODE))
                .findFirst()
                .map(unsent -> new Problem(
                        refusal.code(),
                        refusal.what() + " " + unsent.what(),
                        unsent.remedy() + " " + refusal.remedy()));
    }

    /** Adds the result of the password file if a password was refused or is missing. */
    private Exception explained(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        boolean missing = state.equals("08004")
                && !String.valueOf(e.getMessage()).contains("SSL")
                && PGProperty.PASSWORD.getOrNull(url.logIn(more)) == null;
        Optional<String> account = url.accountOfPassword(more);
        if (account.isEmpty() || !(missing || state.startsWith("28"))) {
            return e;
        }
        Problem problem = Problems.of(e, where());
        return new RefusedException(
                new Problem(problem.code(), problem.what() + " " + account.get(), problem.remedy()), e);
    }

    @Override
    public Optional<String> presentUser() {
        return Optional.ofNullable(PGProperty.USER.getOrNull(source.get().logIn(more)));
    }

    @Override
    public Properties driverProperties() {
        Properties all = url.properties();
        all.putAll(more);
        return all;
    }

    @Override
    public PoolSetup pool() {
        return pool;
    }

    @Override
    public int hosts() {
        return url.hosts();
    }

    @Override
    public String where() {
        return url.toString();
    }
}

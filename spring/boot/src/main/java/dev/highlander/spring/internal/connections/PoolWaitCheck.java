package dev.highlander.spring.internal.connections;

import dev.highlander.WhenStuck;
import dev.highlander.internal.singleton.Debugger;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.loan.Detaching;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.internal.locks.DataSourceUrl;
import dev.highlander.spring.internal.locks.JdbcUrls;
import dev.highlander.spring.internal.locks.LocksFactory;
import dev.highlander.spring.internal.locks.PostgresService;
import dev.highlander.time.DurationText;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Warns of data sources that can block a singleton for longer than it has to stop. When a key is lost, {@link TermConnections}
 * aborts the singleton's connections, and ends its wait for a known pool. It can't do so for subclasses of HikariCP, for a pool inside a
 * wrapper, or for data sources without a proxy.
 *
 * @param lease the lease of the locks. A singleton has 0.3 of it to stop
 * @param halts whether the JVM is halted if a singleton does not stop. Otherwise the singleton runs beside its successor
 */
public record PoolWaitCheck(Lease lease, boolean halts) {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** Returns the check. Empty if a key can't be lost while its process lives. */
    public static Optional<PoolWaitCheck> of(Guarantee guarantee, @Nullable WhenStuck given) {
        boolean haltsByDefault = guarantee.neverTwo() && Debugger.OF_THIS_JVM != Debugger.LAUNCHED;
        boolean halts = given == null ? haltsByDefault : given == WhenStuck.HALT;
        return guarantee.lease().map(lease -> new PoolWaitCheck(lease, halts));
    }

    /**
     * Checks the data sources that exist, and creates none.
     *
     * @param hasHandlers whether a singleton is a listener or poller
     * @param outageGraces those of all loops and jobs
     */
    public void warn(ConfigurableListableBeanFactory beans, boolean hasHandlers, List<Duration> outageGraces) {
        Map<DataSource, String> hiddenPools = new LinkedHashMap<>();
        List<String> onMariaDb = new ArrayList<>();
        boolean aborts = beans.containsBean(TermConnections.BEAN);
        for (String name : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (beans.containsSingleton(name)) {
                DataSource source = beans.getBean(name, DataSource.class);
                if (isServer(source)) {
                    boolean tied = aborts && Tied.is(source);
                    PoolWait.of(source, tied)
                            .flatMap(wait -> ofPool(name, wait))
                            .ifPresent(problem -> LOG.log(Level.WARNING, problem));
                    if (aborts && !tied) {
                        LOG.log(Level.WARNING, untied(name));
                    } else if (tied) {
                        PoolWait.hiddenIn(source)
                                .filter(pool -> mayBlockTooLong(pool, hasHandlers, outageGraces))
                                .ifPresent(pool -> hiddenPools.putIfAbsent(pool, name));
                    }
                    if (hasHandlers && isMariaDbWithoutTimeout(source, tied && isFencedPool(source, beans))) {
                        onMariaDb.add(name);
                    }
                }
            }
        }
        hiddenPools.values().forEach(name -> LOG.log(Level.WARNING, hidden(name)));
        if (!onMariaDb.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "The data sources " + onMariaDb
                            + " use MariaDB's driver without a socketTimeout, so nothing ends the query"
                            + " of a listener or poller if the server falls silent. " + consequence()
                            + " Give handlers a pool with socketTimeout=20000, which limits each statement to 20 s.");
        }
    }

    /** HikariCP gives up within a handler's default outage grace, while another pool may wait for ever. */
    private boolean mayBlockTooLong(DataSource pool, boolean hasHandlers, List<Duration> outageGraces) {
        return PoolWait.of(pool, false)
                .map(wait -> outageGraces.stream()
                        .anyMatch(grace -> wait.compareTo(grace.plusNanos(lease.stopBudget())) > 0))
                .orElse(hasHandlers || !outageGraces.isEmpty());
    }

    private static boolean isFencedPool(DataSource source, ConfigurableListableBeanFactory beans) {
        try {
            return beans.getBean(TermConnections.BEAN, TermConnections.class).fences()
                    && source.isWrapperFor(Detaching.class);
        } catch (SQLException | RuntimeException _) {
            return false;
        }
    }

    /** On a fenced pool, a cut closes the driver's socket. That ends a query unless the driver has other hosts to try. */
    private static boolean isMariaDbWithoutTimeout(DataSource source, boolean isFencedPool) {
        String url = DataSourceUrl.of(source).map(ApplicationDatabase::url).orElse("");
        if ((!JdbcUrls.kind(url).equals("mariadb") && !url.contains("permitMysqlScheme"))
                || (isFencedPool && url.matches("(?s)jdbc:\\w+://[^,/]*/.*"))) {
            return false;
        }
        try {
            Object timeout = PoolSettings.of(source)
                    .map(settings -> settings.logIn().properties().get("socketTimeout"))
                    .orElse(0);
            return !(url + "&socketTimeout=" + timeout).matches("(?is).*[?&]socketTimeout=0*[1-9].*");
        } catch (IllegalArgumentException _) {
            return false; // the pool hides its settings
        }
    }

    /** Excludes in-memory databases, because they can't hang independently of this process. */
    private static boolean isServer(DataSource source) {
        return (LocksFactory.POSTGRES && isPostgres(source))
                || DataSourceUrl.of(source)
                        .filter(each -> !JdbcUrls.isInMemory(each.url()))
                        .isPresent();
    }

    private static boolean isPostgres(DataSource source) {
        try {
            return PostgresService.isPostgres(source);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Returns the warning for a pool that may block a thread for {@code wait}, if that is too long. */
    Optional<String> ofPool(String name, Duration wait) {
        Duration max = Duration.ofNanos(lease.stopBudget());
        if (wait.compareTo(max) <= 0) {
            return Optional.empty();
        }
        return Optional.of("A singleton can wait " + DurationText.of(wait) + " for a connection of the data source \""
                + name
                + "\", but it has only " + DurationText.of(max) + " to stop when its key is lost. " + consequence()
                + " Set the pool's connectionTimeout and validationTimeout (in spring.datasource.hikari for Boot's default pool) to at"
                + " most " + max.toMillis() + " ms together, or raise highlander.lease, which is "
                + DurationText.of(lease.length()) + ".");
    }

    private String untied(String name) {
        return "Highlander can't abort the connections of the data source \"" + name
                + "\" when a key is lost, because it can't"
                + " extend its class, or because the bean is created too early. " + consequence()
                + " Let the bean's method return TermDataSource.of(pool). If it returns a wrapper, put that call inside the wrapper.";
    }

    private String hidden(String name) {
        return "The data source \"" + name
                + "\" hides its pool inside a wrapper, so Highlander can't end a singleton's wait for a"
                + " connection when its key is lost. " + consequence()
                + " Give the wrapper TermDataSource.of(pool), or make the pool a bean of its own.";
    }

    private String consequence() {
        return halts
                ? "If the singleton is still waiting when it must have stopped, this JVM is halted."
                : "If the singleton is still waiting when it must have stopped, it may run beside its successor.";
    }

    /** A separate class, because {@link TermDataSource} may be absent. */
    static final class Tied {
        static boolean is(DataSource source) {
            try {
                return source.isWrapperFor(TermDataSource.class);
            } catch (SQLException | RuntimeException _) {
                return true; // unknown, so no warning
            }
        }
    }
}

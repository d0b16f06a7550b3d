package dev.highlander.spring.internal.connections;

import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Warns once if the runs of several jobs together hold or await all connections of a pool. Jobs with different keys run at once, even
 * if they would take turns on the one thread of Boot's scheduler.
 */
public final class PoolDemand {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** The public getters of the size in HikariCP, in DBCP and in Tomcat's pool. */
    private static final List<String> SIZE_GETTERS = List.of("getMaximumPoolSize", "getMaxTotal", "getMaxActive");

    private static final ThreadLocal<CurrentRun> CURRENT = new ThreadLocal<>();

    private final Set<Loan> loans = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    private record CurrentRun(PoolDemand demand, Key key) {}

    /** A connection that a run holds, or awaits while {@link #connection} is null. */
    private static final class Loan {
        final Thread borrower = Thread.currentThread();
        final Object pool;
        final Key key;
        volatile @Nullable Connection connection;

        Loan(Object pool, Key key) {
            this.pool = pool;
            this.key = key;
        }

        boolean isReturned() {
            Connection lent = connection;
            try {
                return lent != null && lent.isClosed();
            } catch (SQLException | RuntimeException e) {
                return true; // some pools refuse each call on a connection that was given back
            }
        }
    }

    /** Calls the method of a job with this key, and counts the connections that its thread takes meanwhile. */
    public void countDuring(Key key, Runnable method) {
        CURRENT.set(new CurrentRun(this, key));
        try {
            method.run();
        } finally {
            CURRENT.remove();
            loans.removeIf(loan -> loan.borrower == Thread.currentThread());
        }
    }

    /** Takes a connection from {@code source}, which leads to {@code pool}. */
    static Connection borrow(Object pool, DataSource source) throws SQLException {
        CurrentRun run = CURRENT.get();
        return run == null || run.demand.hasWarned.get()
                ? source.getConnection()
                : run.demand.lend(new Loan(pool, run.key), source);
    }

    private Connection lend(Loan loan, DataSource source) throws SQLException {
        loans.removeIf(earlier -> earlier.borrower == loan.borrower && earlier.isReturned());
        loans.add(loan);
        try {
            warnIfUsedUp(loan.pool);
            Connection connection = source.getConnection();
            loan.connection = connection;
            return connection;
        } catch (SQLException | RuntimeException e) {
            loans.remove(loan);
            throw e;
        }
    }

    private void warnIfUsedUp(Object pool) {
        int size = loans.size() < 2 ? 0 : sizeOf(pool);
        if (size <= 0 || loans.size() < size) {
            return;
        }
        List<Loan> open = loans.stream()
                .filter(loan -> loan.pool == pool && !loan.isReturned())
                .toList();
        long runs = open.stream().map(loan -> loan.borrower).distinct().count();
        if (open.size() >= size && runs > 1 && !hasWarned.getAndSet(true)) {
            LOG.log(
                    Level.WARNING,
                    "{0} jobs run at once and hold or await all {1} connections of their pool, so other work may get none."
                            + " Their keys are {2}. Enlarge the pool, or let them take turns: put their methods into one bean and give each the same key.",
                    runs,
                    size,
                    open.stream()
                            .map(loan -> loan.key.toString())
                            .distinct()
                            .sorted()
                            .toList());
        }
    }

    /** Not positive if the pool has no known limit. */
    private static int sizeOf(Object pool) {
        for (String name : SIZE_GETTERS) {
            Method getter = ReflectionUtils.findMethod(pool.getClass(), name);
            try {
                if (getter != null && getter.invoke(pool) instanceof Integer size) {
                    return size;
                }
            } catch (ReflectiveOperationException e) {
                LOG.log(Level.DEBUG, "The size of a connection pool can't be read.", e);
            }
        }
        return 0;
    }
}

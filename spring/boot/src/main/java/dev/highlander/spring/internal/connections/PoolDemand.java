package dev.highlander.spring.internal.connections;

import dev.highlander.Term;
import dev.highlander.jdbc.internal.loan.TaskScope;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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

    private static final ThreadLocal<PoolDemand> CURRENT = new ThreadLocal<>();

    /** The terms of the runs in progress. */
    private final Map<Thread, Term> runs = new ConcurrentHashMap<>();

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Calls the method of a job, and counts the connections of its run meanwhile. */
    public void countDuring(Term run, Runnable method) {
        CURRENT.set(this);
        runs.put(Thread.currentThread(), run);
        try {
            method.run();
        } finally {
            runs.remove(Thread.currentThread());
            CURRENT.remove();
        }
    }

    /** Null unless the current thread runs a job. */
    static @Nullable PoolDemand ofCurrentThread() {
        return CURRENT.get();
    }

    /** Call this on any thread, once the request for a connection counts as a loan. */
    void warnIfUsedUp(DataSource pool) {
        int size = runs.size() < 2 || hasWarned.get() ? 0 : sizeOf(pool);
        if (size <= 0) {
            return;
        }
        long loans = 0;
        List<String> keys = new ArrayList<>();
        for (Term run : runs.values()) {
            long own = TaskScope.countLoans(run, pool);
            if (own > 0) {
                loans += own;
                keys.add(run.key().toString());
            }
        }
        if (loans >= size && keys.size() > 1 && !hasWarned.getAndSet(true)) {
            LOG.log(
                    Level.WARNING,
                    "{0} jobs run at once and hold or await all {1} connections of their pool, so other work may get none."
                            + " Their keys are {2}. Enlarge the pool, or let them take turns: put their methods into one bean and give each the same key.",
                    keys.size(),
                    size,
                    new TreeSet<>(keys));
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

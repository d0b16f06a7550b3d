package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.fence.Fence;
import dev.highlander.jdbc.internal.loan.DetachedCall.Work;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Reads which connections HikariCP has at hand, for which it has no public way. It gives a thread the connection that this thread has closed
 * last, from a thread-local list, and otherwise its first free one. Applications rely on that list, as for {@code lastval()}.
 */
final class HikariBag {
    /** A borrow must reach the pool's own look at the clock within this time. */
    private static final long MARGIN_MILLIS = 250;

    private static final int FREE = 0;

    /** With a {@code ClassValue}, the pool of an application server would keep each undeployed application in memory. */
    private static final Map<DataSource, Optional<HikariBag>> OF_POOLS =
            Collections.synchronizedMap(new WeakHashMap<>());

    interface Detacher<T> {
        T detach(Work<T> work) throws SQLException;
    }

    private final Field poolOfSource;
    private final Field maySuspend;
    private final Field bagOfPool;
    private final Field uncheckedMillis;
    private final Field recentLists;
    private final Field allEntries;
    private final Field state;
    private final Field isEvicted;
    private final Field lastUse;
    private final Field connection;
    private final Method millisSince;

    private HikariBag(Class<?> source) throws ReflectiveOperationException {
        poolOfSource = field(source, "pool");
        maySuspend = field(source.getSuperclass(), "isAllowPoolSuspension");
        bagOfPool = field(poolOfSource.getType(), "connectionBag");
        uncheckedMillis = field(poolOfSource.getType(), "aliveBypassWindowMs");
        allEntries = field(bagOfPool.getType(), "sharedList");
        recentLists = Stream.of(bagOfPool.getType().getDeclaredFields())
                .filter(each -> each.getType() == ThreadLocal.class && each.trySetAccessible())
                .findAny()
                .orElseThrow();
        Class<?> entry = Class.forName("com.zaxxer.hikari.pool.PoolEntry", false, source.getClassLoader());
        state = field(entry, "state");
        isEvicted = field(entry, "evict");
        lastUse = field(entry, "lastAccessed");
        connection = field(entry, "connection");
        millisSince = Class.forName("com.zaxxer.hikari.util.ClockSource", false, source.getClassLoader())
                .getMethod("elapsedMillis", long.class);
    }

    /** Null for another pool, if this version of HikariCP has other fields, or if its module hides them. */
    private static @Nullable HikariBag of(DataSource source) {
        return KnownPool.of(source.getClass()) == KnownPool.HIKARI
                ? OF_POOLS.computeIfAbsent(source, HikariBag::read).orElse(null)
                : null;
    }

    private static Optional<HikariBag> read(DataSource source) {
        try {
            return Optional.of(new HikariBag(source.getClass()));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError _) {
            return Optional.empty();
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /**
     * Chooses the next connection of the current thread, and returns whether the pool will lend it without waiting or checking it. Borrow at
     * once, because another thread may take it.
     */
    static boolean offersAtOnce(DataSource source) {
        HikariBag fields = of(source);
        try {
            Object pool = fields == null ? null : fields.poolOfSource.get(source);
            return fields != null && pool != null && !fields.maySuspend.getBoolean(source) && fields.offersAtOnce(pool);
        } catch (ReflectiveOperationException _) {
            return false;
        }
    }

    private boolean offersAtOnce(Object pool) throws ReflectiveOperationException {
        long limitMillis = uncheckedMillis.getLong(pool) - MARGIN_MILLIS;
        List<Object> recent = recentListsOf(pool).get();
        Object next = null;
        for (int i = recent.size() - 1; i >= 0 && next == null; i--) {
            Object entry = recent.get(i) instanceof Reference<?> weak ? weak.get() : recent.get(i);
            next = entry != null && state.getInt(entry) == FREE ? entry : null;
        }
        if (next == null || isContested(next)) {
            next = quietestOf((List<?>) allEntries.get(bagOfPool.get(pool)));
            if (next == null) {
                return false;
            }
            recent.add(recent instanceof ArrayList ? new WeakReference<>(next) : next); // it is one in a packed jar
        }
        return (long) millisSince.invoke(null, lastUse.getLong(next)) < limitMillis
                && !isEvicted.getBoolean(next)
                && state.getInt(next) == FREE;
    }

    /** Returns the free entry that other threads are least likely to take. They begin at the first one. */
    private @Nullable Object quietestOf(List<?> entries) throws IllegalAccessException {
        Object longestIdle = null;
        for (Object entry : List.copyOf(entries).reversed()) {
            if (state.getInt(entry) != FREE) {
                continue;
            }
            if (!isContested(entry)) {
                return entry;
            }
            if (longestIdle == null || lastUse.getLong(entry) - lastUse.getLong(longestIdle) < 0) {
                longestIdle = entry;
            }
        }
        return longestIdle;
    }

    private boolean isContested(Object entry) throws IllegalAccessException {
        return connection.get(entry) instanceof Connection driver && Fence.isContested(driver);
    }

    @SuppressWarnings("unchecked")
    private ThreadLocal<List<Object>> recentListsOf(Object pool) throws IllegalAccessException {
        return (ThreadLocal<List<Object>>) recentLists.get(bagOfPool.get(pool));
    }

    /** Gives a borrow or a close on another thread the caller's list. After a failure, that thread may still use it, so it stays there. */
    static <T> T takeAlong(@Nullable DataSource source, Work<T> work, Detacher<T> detacher) throws SQLException {
        ThreadLocal<List<Object>> lists = source == null ? null : listsOf(source);
        if (lists == null) {
            return detacher.detach(work);
        }
        List<Object> own = lists.get();
        lists.remove();
        T result = detacher.detach(() -> {
            lists.set(own);
            try {
                return work.run();
            } finally {
                lists.remove();
            }
        });
        lists.set(own);
        return result;
    }

    private static @Nullable ThreadLocal<List<Object>> listsOf(DataSource source) {
        HikariBag fields = of(source);
        try {
            Object pool = fields == null ? null : fields.poolOfSource.get(source); // null until the pool has started
            return fields == null || pool == null ? null : fields.recentListsOf(pool);
        } catch (IllegalAccessException _) {
            return null;
        }
    }
}

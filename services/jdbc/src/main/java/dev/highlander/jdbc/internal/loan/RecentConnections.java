package dev.highlander.jdbc.internal.loan;

import dev.highlander.jdbc.internal.loan.DetachedCall.Work;
import java.lang.reflect.Field;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * HikariCP gives a thread the connection that it has closed last, from a thread-local list. Applications rely on that, as for
 * {@code lastval()}, so a borrow or a close on another thread takes the caller's list along. The pool has no public way to that list.
 */
final class RecentConnections {
    /** The private fields from a data source to its lists. Empty if this version of HikariCP has none, or if its module hides them. */
    private static final ClassValue<List<Field>> PATH = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            try {
                Field pool = type.getDeclaredField("pool");
                Field bag = pool.getType().getDeclaredField("connectionBag");
                List<Field> path = Stream.concat(
                                Stream.of(pool, bag),
                                Stream.of(bag.getType().getDeclaredFields())
                                        .filter(each -> each.getType() == ThreadLocal.class))
                        .toList();
                return path.size() == 3 && path.stream().allMatch(Field::trySetAccessible) ? path : List.of();
            } catch (NoSuchFieldException | LinkageError e) {
                return List.of();
            }
        }
    };

    interface Detacher<T> {
        T detach(Work<T> work) throws SQLException;
    }

    private RecentConnections() {}

    /** After a failure the caller begins a new list, because the other thread may still use the old one. */
    static <T> T takeAlong(@Nullable DataSource source, Work<T> work, Detacher<T> detacher) throws SQLException {
        ThreadLocal<Object> lists = source == null ? null : listsOf(source);
        if (lists == null) {
            return detacher.detach(work);
        }
        Object own = lists.get();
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

    @SuppressWarnings("unchecked")
    private static @Nullable ThreadLocal<Object> listsOf(DataSource source) {
        if (KnownPool.of(source.getClass()) != KnownPool.HIKARI) {
            return null;
        }
        Object value = source;
        try {
            for (Field field : PATH.get(source.getClass())) {
                value = value == null ? null : field.get(value); // a pool that has not started has no lists
            }
        } catch (IllegalAccessException e) {
            return null;
        }
        return value instanceof ThreadLocal<?> lists ? (ThreadLocal<Object>) lists : null;
    }
}

package dev.highlander.internal.database;

import java.lang.reflect.Field;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Switches the protocol in which one connection of pgjdbc sends its queries, until it is closed. The driver's flag for a single statement
 * is no substitute, because versions before 42.7.7 ignore it. Core does not depend on that driver.
 */
public final class PgQueryMode implements AutoCloseable {
    private static final PgQueryMode UNCHANGED = new PgQueryMode(null, null);

    private final @Nullable Object executor;
    private final @Nullable Enum<?> before;

    private PgQueryMode(@Nullable Object executor, @Nullable Enum<?> before) {
        this.executor = executor;
        this.before = before;
    }

    /** {@code driver} is the driver's own connection, or null if a wrapper hides it. */
    public static PgQueryMode simple(@Nullable Object driver) {
        return driver == null ? UNCHANGED : switchTo("SIMPLE", driver);
    }

    public static PgQueryMode extended(Object driver) {
        return switchTo("EXTENDED", driver);
    }

    /** Whether {@link #simple} has an effect on {@code driver}. */
    public static boolean canSendSimply(@Nullable Object driver) {
        try (PgQueryMode mode = simple(driver)) {
            return mode.isSwitched();
        }
    }

    private static PgQueryMode switchTo(String name, Object driver) {
        try {
            Object executor = call(driver, "getQueryExecutor");
            Enum<?> before = (Enum<?>) call(executor, "getPreferQueryMode");
            Enum<?> wanted = Arrays.stream(before.getDeclaringClass().getEnumConstants())
                    .filter(mode -> mode.name().equals(name))
                    .findFirst()
                    .orElseThrow();
            set(executor, wanted);
            return new PgQueryMode(executor, before);
        } catch (ReflectiveOperationException | RuntimeException _) {
            return UNCHANGED;
        }
    }

    private static Object call(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    /** Versions before 42.7.2 have no setter, so their private field is set. They no longer change. */
    private static void set(Object executor, Enum<?> mode) throws ReflectiveOperationException {
        try {
            executor.getClass()
                    .getMethod("setPreferQueryMode", mode.getDeclaringClass())
                    .invoke(executor, mode);
        } catch (NoSuchMethodException _) {
            Field field = executor.getClass().getSuperclass().getDeclaredField("preferQueryMode");
            field.setAccessible(true);
            field.set(executor, mode);
        }
    }

    /** False if the driver is hidden or unknown, so that it goes on in its own mode. */
    public boolean isSwitched() {
        return executor != null;
    }

    @Override
    public void close() {
        if (executor != null && before != null) {
            try {
                set(executor, before);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("The Postgres driver can't be switched back to the mode " + before, e);
            }
        }
    }
}

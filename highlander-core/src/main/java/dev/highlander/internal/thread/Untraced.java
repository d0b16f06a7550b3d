package dev.highlander.internal.thread;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hides requests to a lock service from OpenTelemetry's Java agent, which would begin a trace for each check of a lock. It uses the
 * switch by which the agent hides its own exporters. Without the agent, it does nothing.
 *
 * <p>Never wrap a user's task, because it would lose its spans too.
 */
public final class Untraced {
    private static final @Nullable MethodHandle SUPPRESS = findSwitch();

    private Untraced() {}

    /** The agent puts its copy of the API on the boot class path. Version 1.63 of the API has moved the switch to {@code impl}. */
    private static @Nullable MethodHandle findSwitch() {
        for (String name : List.of(
                "io.opentelemetry.javaagent.shaded.io.opentelemetry.api.impl.InstrumentationUtil",
                "io.opentelemetry.javaagent.shaded.io.opentelemetry.api.internal.InstrumentationUtil")) {
            try {
                Class<?> type = Class.forName(name, true, null);
                return MethodHandles.publicLookup()
                        .findStatic(type, "suppressInstrumentation", MethodType.methodType(void.class, Runnable.class));
            } catch (ReflectiveOperationException | LinkageError | SecurityException e) {
                // There is no agent, or it has another version.
            }
        }
        return null;
    }

    /** Returns {@code work} in a form that makes no spans. */
    public static Runnable of(Runnable work) {
        MethodHandle suppress = SUPPRESS;
        if (suppress == null) {
            return work;
        }
        return () -> {
            try {
                suppress.invokeExact(work);
            } catch (RuntimeException | Error e) {
                throw e;
            } catch (Throwable t) {
                throw new UndeclaredThrowableException(t);
            }
        };
    }

    /** Calls {@code work} on this thread, without spans. */
    public static <T> T call(Supplier<T> work) {
        List<T> result = new ArrayList<>(1);
        of(() -> result.add(work.get())).run();
        return result.get(0);
    }
}

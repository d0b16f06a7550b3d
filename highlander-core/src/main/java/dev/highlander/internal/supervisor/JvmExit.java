package dev.highlander.internal.supervisor;

import dev.highlander.internal.thread.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds children's threads that are inside {@link System#exit}. That call waits for the shutdown hooks, and the hooks
 * wait for the children. The call never returns, so no more of the child's code runs on such a thread.
 */
public final class JvmExit {
    /** The time within which a thread that obeys its interrupt has ended. */
    private static final int OBEYS_WITHIN_MILLIS = 100;

    private static final Executor SOON =
            CompletableFuture.delayedExecutor(OBEYS_WITHIN_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private JvmExit() {}

    /** Whether the JVM runs its shutdown hooks. */
    public static boolean hasBegun() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException _) {
            return true;
        }
    }

    /** Runs {@code then} if the thread {@code interrupted} is in {@link System#exit} a moment later. */
    public static void ifCalledBy(Thread interrupted, Runnable then) {
        SOON.execute(() -> {
            if (isCalledBy(interrupted)) {
                runAside(then);
            }
        });
    }

    /** Runs {@code then} if {@code thread} calls {@link System#exit} at any time. Meant for a thread that ends soon. */
    static void whenCalledBy(Thread thread, Runnable then) {
        SOON.execute(() -> {
            if (hasBegun() && isCalledBy(thread)) {
                runAside(then);
            } else if (thread.isAlive()) {
                whenCalledBy(thread, then);
            }
        });
    }

    /** The JDK's timer must not run the user's listeners, and the application may occupy the common pool. */
    private static void runAside(Runnable then) {
        Daemons.shared("highlander-exit", then).start();
    }

    /** Reading a stack is slow, so only a waiting thread is looked at. */
    private static boolean isCalledBy(Thread thread) {
        return thread.getState() != Thread.State.RUNNABLE
                && Stream.of(thread.getStackTrace()).anyMatch(JvmExit::isExit);
    }

    private static boolean isExit(StackTraceElement frame) {
        return frame.getClassName().equals("java.lang.Shutdown")
                && frame.getMethodName().equals("exit");
    }
}

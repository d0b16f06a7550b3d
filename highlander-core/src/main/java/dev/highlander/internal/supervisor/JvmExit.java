package dev.highlander.internal.supervisor;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds threads of children that are in {@link System#exit}. That call waits for the shutdown hooks, which wait for the children, and
 * it never returns. So nothing of the child runs on that thread any more.
 */
public final class JvmExit {
    /** A thread that obeys its interrupt has ended by then. */
    private static final int OBEYS_WITHIN_MILLIS = 100;

    private JvmExit() {}

    /** Runs {@code then} if the thread {@code interrupted} is in {@link System#exit} a moment later. */
    public static void ifCalledBy(Thread interrupted, Runnable then) {
        CompletableFuture.delayedExecutor(OBEYS_WITHIN_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {
                    if (isCalledBy(interrupted)) {
                        then.run();
                    }
                });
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

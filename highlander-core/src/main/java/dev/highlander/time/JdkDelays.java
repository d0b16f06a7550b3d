package dev.highlander.time;

import dev.highlander.internal.thread.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Starts the JDK's thread that delays futures, so that no later use starts it. That thread lives as long as the JVM, and keeps its
 * creator's context class loader and thread-locals. They may belong to an application that is undeployed.
 */
final class JdkDelays {
    private JdkDelays() {}

    static void start() {
        CompletableFuture.runAsync(
                        JdkDelays::delayNothing,
                        work -> Daemons.thread("highlander-start", null, work).start())
                .join();
    }

    private static void delayNothing() {
        CompletableFuture.delayedExecutor(0, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> {});
    }
}

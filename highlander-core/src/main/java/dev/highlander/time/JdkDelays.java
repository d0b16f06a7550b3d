package dev.highlander.time;

import dev.highlander.internal.thread.Daemons;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/**
 * Starts the JDK's thread that delays futures, so that no later use starts it.
 *
 * <p>That thread lives as long as the JVM, and {@linkplain Daemons retains its creator's class loaders}. Highlander may itself be
 * part of an application that is undeployed, so none of its classes may be on the creator's stack. A worker of the common pool
 * therefore makes the thread, when it completes a future.
 */
final class JdkDelays {
    /** The longest wait for the common pool, which may be busy. A leak is better than a start that hangs. */
    private static final long TIMEOUT_MILLIS = 1000;

    private JdkDelays() {}

    static void start() {
        CountDownLatch started = new CountDownLatch(1);
        CompletableFuture<String> trigger = new CompletableFuture<>();
        var _ = trigger.thenRunAsync(
                started::countDown, CompletableFuture.delayedExecutor(0, TimeUnit.NANOSECONDS, Runnable::run));
        boolean interrupted = Thread.interrupted();
        try {
            // On a thread of its own, because a new worker inherits thread-locals too.
            Daemons.thread("highlander-start", null, () -> {
                        var unusedCompletion = trigger.completeAsync(String::new, ForkJoinPool.commonPool());
                    })
                    .start();
            started.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            interrupted = true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

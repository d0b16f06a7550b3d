package dev.highlander.internal.lifeline;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Waits for a state that sends no signal. */
public final class Await {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Await() {}

    public static void until(Callable<Boolean> reached) throws Exception {
        long start = System.nanoTime();
        while (!reached.call()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new AssertionError("The state was not reached within " + TIMEOUT + ".");
            }
            LockSupport.parkNanos(5_000_000);
        }
    }
}

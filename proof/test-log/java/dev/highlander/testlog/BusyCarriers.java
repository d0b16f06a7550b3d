package dev.highlander.testlog;

import java.util.concurrent.Semaphore;

/** Occupies all carriers of virtual threads until it is closed, as virtual threads that compute do. It needs no processor for that. */
public final class BusyCarriers implements AutoCloseable {
    private final int carriers = Integer.getInteger(
            "jdk.virtualThreadScheduler.parallelism", Runtime.getRuntime().availableProcessors());
    private final Semaphore over = new Semaphore(0);
    private final Thread latecomer;

    public BusyCarriers() {
        Semaphore busy = new Semaphore(0);
        for (int i = 0; i < carriers; i++) {
            // The walker calls back from native code, and a virtual thread that waits there keeps its carrier.
            Thread.startVirtualThread(() -> {
                var _ = StackWalker.getInstance().walk(frames -> {
                    busy.release();
                    over.acquireUninterruptibly();
                    return true;
                });
            });
        }
        busy.acquireUninterruptibly(carriers);
        latecomer = Thread.startVirtualThread(() -> {});
    }

    /** Fails if a carrier was free meanwhile, because the test has then shown nothing. */
    @Override
    public void close() {
        boolean wereAllBusy = latecomer.isAlive();
        over.release(carriers);
        if (!wereAllBusy) {
            throw new AssertionError("A further virtual thread has found a carrier.");
        }
    }
}

package dev.highlander.testlog;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

/** Occupies all threads of the common pool until it is closed. On two cores, one {@code supplyAsync} of an application does the same. */
public final class BusyCommonPool implements AutoCloseable {
    private final int workers = ForkJoinPool.getCommonPoolParallelism();
    private final Semaphore over = new Semaphore(0);

    public BusyCommonPool() {
        Semaphore busy = new Semaphore(0);
        for (int i = 0; i < workers; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                busy.release();
                over.acquireUninterruptibly();
            });
        }
        busy.acquireUninterruptibly(workers);
    }

    @Override
    public void close() {
        over.release(workers);
    }
}

package dev.highlander.databasework;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Lets a test run its code inside a job or a handler. */
final class Worker implements AutoCloseable {
    @SuppressWarnings("UnnecessaryLambda") // only its identity counts
    private static final Runnable END = () -> {};

    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    /** The body of that job or handler. */
    void serve() {
        try {
            for (Runnable task = tasks.take(); !task.equals(END); task = tasks.take()) {
                task.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    <T> T call(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        tasks.add(task);
        return task.get(2, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
        tasks.add(END);
    }
}

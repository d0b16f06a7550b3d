package dev.highlander.internal.thread;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes daemon threads that retain no references from the thread that creates them.
 *
 * <p>A plain new thread copies its maker's inheritable thread-locals, such as the tenant of a request.
 */
public final class Daemons {
    private Daemons() {}

    /** Makes an unstarted thread that does not outlive its owner. The thread has the caller's context class loader. */
    public static Thread thread(String name, Runnable work) {
        return thread(name, Thread.currentThread().getContextClassLoader(), work);
    }

    /** Makes an unstarted thread that several applications in one JVM may share. It has Highlander's class loader. */
    public static Thread shared(String name, Runnable work) {
        return thread(name, Daemons.class.getClassLoader(), work);
    }

    /** Makes an unstarted thread with the context class loader {@code loader}. */
    public static Thread thread(String name, @Nullable ClassLoader loader, Runnable work) {
        Thread thread = new Thread(null, work, name, 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(loader);
        return thread;
    }

    /** Makes the threads of a pool, as {@link #thread(String, Runnable)} does. */
    public static ThreadFactory factory(String name) {
        return work -> thread(name, work);
    }

    /** Like {@link #callWith}, for work without a result. */
    public static void runWith(@Nullable ClassLoader loader, Runnable work) {
        callWith(loader, () -> {
            work.run();
            return work;
        });
    }

    /**
     * Calls {@code work} on this thread with the context class loader {@code loader}. Threads that it makes inherit the
     * loader.
     */
    public static <T extends @Nullable Object> T callWith(@Nullable ClassLoader loader, Supplier<T> work) {
        Thread current = Thread.currentThread();
        ClassLoader before = current.getContextClassLoader();
        current.setContextClassLoader(loader);
        try {
            return work.get();
        } finally {
            current.setContextClassLoader(before);
        }
    }

    /** Makes a pool with a queue, and with up to {@code threads} threads that end when they have been idle for {@code idle}. */
    public static ThreadPoolExecutor pool(int threads, Duration idle, ThreadFactory factory) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, idle.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}

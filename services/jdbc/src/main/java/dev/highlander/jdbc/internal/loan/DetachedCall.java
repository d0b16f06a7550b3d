package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.thread.Daemons;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Calls a pool or a driver on another thread, so that the caller can stop waiting. Nothing else ends every wait for a frozen database:
 * sockets and pools ignore interrupts, and {@code Connection.abort} may block or do nothing.
 */
public final class DetachedCall<T> implements Runnable {
    /** How often a caller checks whether to give up. */
    private static final long LOOK_MILLIS = 10;

    /** On a single processor, a spinning caller would only keep its worker waiting. */
    private static final long SPIN_NANOS = Runtime.getRuntime().availableProcessors() > 1 ? 50_000 : 0;

    /** How long an idle thread lives. It is short, because that thread keeps an undeployed web application in memory. */
    static final long IDLE_MILLIS = 1_000;

    /** For the steps of a cut, and other work for which nobody waits. */
    static final ExecutorService THREADS = newThreads();

    /** These keep the name of their last call, because renaming a thread is a system call. */
    private static final ExecutorService WORKERS = newThreads();

    public interface Work<T> {
        T run() throws SQLException;
    }

    private final String threadName;
    private final Work<T> work;
    private final Consumer<T> late;
    private final Thread caller = Thread.currentThread();

    /** The result belongs to the caller if the worker completes this first, and otherwise to {@link #late}. */
    private final CompletableFuture<T> answer = new CompletableFuture<>();

    @GuardedBy("this")
    private @Nullable Thread worker;

    @GuardedBy("this")
    private boolean interrupted;

    private DetachedCall(String key, Work<T> work, Consumer<T> late) {
        String name = caller.getName();
        this.threadName = name.contains(key) ? name : (name + " for " + key).strip();
        this.work = work;
        this.late = late;
    }

    private static ExecutorService newThreads() {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_MILLIS,
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                work -> Daemons.shared("highlander-jdbc-call", work));
    }

    /**
     * Returns the result of {@code work}. An interrupt of the current thread is passed on to the worker thread.
     *
     * @param key joins the caller's name in that of the worker, so that logs and a pool's leak report lead to the singleton
     * @param giveUp returns the exception with which the wait ends, or null to go on waiting
     * @param late gets a result that comes after the wait has ended
     */
    static <T> T run(String key, Work<T> work, Supplier<@Nullable SQLException> giveUp, Consumer<T> late)
            throws SQLException {
        DetachedCall<T> call = new DetachedCall<>(key, work, late);
        WORKERS.execute(call);
        return call.await(giveUp);
    }

    /** Like {@link #run}, for work that usually takes less time than waking a thread does. So the caller spins before it sleeps. */
    static <T> T runBriefly(String key, Work<T> work, Supplier<@Nullable SQLException> giveUp, Consumer<T> late)
            throws SQLException {
        DetachedCall<T> call = new DetachedCall<>(key, work, late);
        WORKERS.execute(call);
        long end = System.nanoTime() + SPIN_NANOS;
        while (!call.answer.isDone() && System.nanoTime() - end < 0) {
            Thread.onSpinWait();
        }
        return call.await(giveUp);
    }

    private T await(Supplier<@Nullable SQLException> giveUp) throws SQLException {
        boolean restore = false;
        try {
            while (true) {
                try {
                    return answer.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
                } catch (InterruptedException | TimeoutException e) {
                    boolean isInterrupt = e instanceof InterruptedException;
                    restore |= isInterrupt;
                    SQLException end = giveUp.get();
                    if (end != null && answer.completeExceptionally(end)) {
                        interrupt();
                        throw end;
                    }
                    if (isInterrupt) {
                        interrupt();
                    }
                }
            }
        } catch (ExecutionException e) {
            throw unchecked(withCaller(e.getCause() == null ? e : e.getCause()));
        } finally {
            if (restore) {
                caller.interrupt();
            }
        }
    }

    private synchronized void interrupt() {
        interrupted = true;
        if (worker != null) {
            worker.interrupt();
        }
    }

    private synchronized void begin(Thread thread) {
        worker = thread;
        if (interrupted) {
            thread.interrupt();
        }
    }

    /** Keeps later interrupts from reaching the next call on the same thread. */
    private synchronized void end() {
        worker = null;
    }

    @Override
    public void run() {
        Thread thread = Thread.currentThread();
        if (!thread.getName().equals(threadName)) {
            thread.setName(threadName);
        }
        thread.setContextClassLoader(caller.getContextClassLoader()); // the first call may load the driver
        begin(thread);
        try {
            T result = work.run();
            if (!answer.complete(result)) {
                late.accept(result);
            }
        } catch (Throwable e) {
            answer.completeExceptionally(e);
        } finally {
            end();
            thread.setContextClassLoader(null);
        }
    }

    /** Adds the caller's stack, which the other thread does not know. */
    private static Throwable withCaller(Throwable failure) {
        failure.setStackTrace(Stream.of(failure.getStackTrace(), new Throwable().getStackTrace())
                .flatMap(Stream::of)
                .toArray(StackTraceElement[]::new));
        return failure;
    }

    /** Throws {@code failure} if it is unchecked, and else returns it for the caller to throw. */
    static SQLException unchecked(Throwable failure) {
        if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof SQLException refused ? refused : new SQLException(failure);
    }
}

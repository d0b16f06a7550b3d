package dev.highlander.cli.agent;

import dev.highlander.cli.log.LogFormat;
import dev.highlander.internal.thread.Daemons;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.annotation.concurrent.GuardedBy;

/** Writes the lines of all jobs to the agent's standard output. It has its own thread, so that a stuck reader blocks no job. */
public final class OutputLog {
    private static final int MAX_WAITING_CHARS = 1 << 20;
    /** Jobs with fewer waiting characters share as much room again, so that a flood does not crowd them out. */
    private static final int FEW_CHARS = 1 << 16;
    /** The memory of a waiting line beside its text, so that empty lines count too. */
    static final int OVERHEAD = 64;

    private final PrintStream out;
    private final LogFormat format;
    private final AtomicInteger waitingChars = new AtomicInteger();
    private final Map<String, AtomicInteger> waitingCharsByKey = new ConcurrentHashMap<>();
    private final AtomicLong dropped = new AtomicLong();
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Daemons.factory("highlander-output"));

    @GuardedBy("this")
    private CompletableFuture<?> emptied = CompletableFuture.completedFuture(null);

    @GuardedBy("this")
    private CompletableFuture<?> timeout = emptied;

    public OutputLog(PrintStream out, LogFormat format) {
        this.out = out;
        this.format = format;
    }

    /** Returns false if the reader is too slow for this line. */
    boolean offer(String key, String line) {
        int size = line.length() + OVERHEAD;
        AtomicInteger own = waitingCharsByKey.computeIfAbsent(key, _ -> new AtomicInteger());
        int max = own.get() < FEW_CHARS ? 2 * MAX_WAITING_CHARS : MAX_WAITING_CHARS;
        if (waitingChars.get() + size > max) {
            room().join();
        }
        if (waitingChars.addAndGet(size) > max) {
            waitingChars.addAndGet(-size);
            return false;
        }
        own.addAndGet(size);
        thread.execute(() -> {
            out.println(format.output(key, line));
            own.addAndGet(-size);
            waitingChars.addAndGet(-size);
        });
        return true;
    }

    /** A burst waits for the reader, but for at most a second until that has caught up. */
    private synchronized CompletableFuture<?> room() {
        if (emptied.isDone()) {
            emptied = flushed();
            timeout = emptied.copy().completeOnTimeout(null, 1, TimeUnit.SECONDS);
        }
        return timeout;
    }

    void countDropped(long lines) {
        dropped.addAndGet(lines);
    }

    long dropped() {
        return dropped.get();
    }

    /** Completes when the lines so far are written. */
    CompletableFuture<?> flushed() {
        return CompletableFuture.runAsync(out::flush, thread);
    }
}

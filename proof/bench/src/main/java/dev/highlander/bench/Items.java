package dev.highlander.bench;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.job.Schedule;
import dev.highlander.lock.LocalLocks;
import dev.highlander.supervisor.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/** Compares the throughput of {@link Term#forEach} with that of {@code invokeAll}, in a job's run and on the same pool. */
final class Items {
    private static final int THREADS = 8;
    private static final int ITEMS = 8000;
    private static final long ITEM_NANOS = 1_000_000;

    private Items() {}

    static void run(int rounds) throws IOException {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        CompletableFuture<Void> done = new CompletableFuture<>();
        try (LocalLocks locks = LocalLocks.open(Files.createTempDirectory("highlander-bench-"))) {
            Singleton job = Highlander.with(locks).schedule("items", Schedule.oncePerTerm(), run -> {
                try {
                    System.out.println(
                            "| an item | invokeAll, items/s | forEach, items/s | ratio |\n|---|---|---|---|");
                    compare("waits 1 ms", () -> LockSupport.parkNanos(ITEM_NANOS), run.term(), pool, rounds);
                    compare("spins 1 ms", Items::spin, run.term(), pool, rounds);
                    done.complete(null);
                } catch (Throwable t) {
                    done.completeExceptionally(t);
                }
            });
            try (job) {
                done.join();
            }
        } finally {
            pool.shutdown();
        }
    }

    private static void spin() {
        long end = System.nanoTime() + ITEM_NANOS;
        while (System.nanoTime() < end) {
            Thread.onSpinWait();
        }
    }

    /** The two take turns, so that they see the same conditions. The first round warms up, and does not count. */
    private static void compare(String title, Runnable item, Term term, ExecutorService pool, int rounds)
            throws Exception {
        List<Callable<Object>> items = Collections.nCopies(ITEMS, Executors.callable(item));
        double[] plain = new double[rounds + 1];
        double[] ours = new double[rounds + 1];
        for (int i = 0; i <= rounds; i++) {
            plain[i] = itemsPerSecond(() -> {
                for (Future<Object> each : pool.invokeAll(items)) {
                    each.get();
                }
            });
            ours[i] = itemsPerSecond(() -> term.forEach(items, pool, THREADS, Callable::call));
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %.0f | %.0f | %.1f %% |%n",
                title,
                median(plain),
                median(ours),
                100 * median(ours) / median(plain));
    }

    private static double itemsPerSecond(Task all) throws Exception {
        long began = System.nanoTime();
        all.run();
        return ITEMS * 1e9 / (System.nanoTime() - began);
    }

    private static double median(double[] rounds) {
        return Arrays.stream(rounds).skip(1).sorted().toArray()[(rounds.length - 1) / 2];
    }
}

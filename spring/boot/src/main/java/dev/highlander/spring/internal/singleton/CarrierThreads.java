package dev.highlander.spring.internal.singleton;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.ThreadFactory;

/**
 * Adds a carrier thread for each loop on a virtual thread. A virtual thread keeps its carrier while it computes, so on one processor a
 * busy loop would let no request through.
 */
final class CarrierThreads {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    private static final String PARALLELISM_PROPERTY = "jdk.virtualThreadScheduler.parallelism";

    /** Static like the JVM's scheduler, so that a restarted context adds no further carriers. */
    private static final Set<String> LOOPS_WITH_CARRIER = new HashSet<>();

    private CarrierThreads() {}

    /** Whether a virtual thread keeps its carrier while it waits in {@code synchronized} code, so that requests can take all carriers. */
    static boolean canBePinned() {
        return Runtime.version().feature() < 24;
    }

    /** Does nothing if the user has set the number of carriers. */
    static synchronized void addCarrierForLoop(String loop, ThreadFactory virtual) {
        if (System.getProperty(PARALLELISM_PROPERTY) != null
                || System.getProperty("jdk.virtualThreadScheduler.maxPoolSize") != null
                || !LOOPS_WITH_CARRIER.add(loop)) {
            return;
        }
        try {
            ForkJoinPool scheduler = scheduler(virtual);
            ForkJoinPool.class.getMethod("setParallelism", int.class).invoke(scheduler, scheduler.getParallelism() + 1);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    "Highlander could not add a carrier thread for the loop " + loop
                            + ", which may so hold up other virtual threads. Set -D" + PARALLELISM_PROPERTY
                            + " to the number of processors plus the number of loops.",
                    e);
        }
    }

    /** Before Java 24, a carrier is the only public way to the scheduler. */
    private static ForkJoinPool scheduler(ThreadFactory virtual) {
        virtual.newThread(() -> {}).start(); // so that a carrier exists
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getClass().getName().equals("jdk.internal.misc.CarrierThread"))
                .map(carrier -> ((ForkJoinWorkerThread) carrier).getPool())
                .findAny()
                .orElseThrow();
    }
}

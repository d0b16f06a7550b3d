package dev.highlander.spring.internal.singleton;

import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Set;
import jdk.management.VirtualThreadSchedulerMXBean;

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

    /** Does nothing if the user has set the number of carriers. */
    static synchronized void addCarrierForLoop(String loop) {
        if (System.getProperty(PARALLELISM_PROPERTY) != null
                || System.getProperty("jdk.virtualThreadScheduler.maxPoolSize") != null
                || !LOOPS_WITH_CARRIER.add(loop)) {
            return;
        }
        try {
            var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
            scheduler.setParallelism(scheduler.getParallelism() + 1);
        } catch (LinkageError | RuntimeException e) { // an image from jlink may lack jdk.management
            LOG.log(
                    Level.WARNING,
                    "Highlander could not add a carrier thread for the loop " + loop
                            + ", which may so hold up other virtual threads. Set -D" + PARALLELISM_PROPERTY
                            + " to the number of processors plus the number of loops.",
                    e);
        }
    }
}

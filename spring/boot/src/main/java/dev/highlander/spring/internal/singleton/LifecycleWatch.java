package dev.highlander.spring.internal.singleton;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.context.Lifecycle;

/**
 * Warns of a lifecycle bean that has stopped by itself, as a listener container does after some errors. The bean is not
 * restarted, because it may have done its only job.
 */
final class LifecycleWatch {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    /** A bean that restarts itself runs again within this many checks. */
    private static final int MOST_LOOKS_IN_VAIN = 10;

    private final Lifecycle bean;
    private final Duration every;
    private volatile boolean over;

    // Only one check runs at a time, so these fields need no lock.
    private boolean hasRun;
    private int inVain;

    LifecycleWatch(Lifecycle bean, Duration every) {
        this.bean = bean;
        this.every = every;
    }

    /** Begins to watch, and returns at once. A bean whose {@code isRunning()} is never true causes no warning. */
    void begin() {
        CompletableFuture.delayedExecutor(every.toNanos(), TimeUnit.NANOSECONDS).execute(this::look);
    }

    void end() {
        over = true;
    }

    private void look() {
        if (over) {
            return;
        }
        if (saysThatItRuns()) {
            hasRun = true;
            inVain = 0;
        } else if (hasRun && ++inVain == MOST_LOOKS_IN_VAIN) {
            LOG.log(
                    Level.WARNING,
                    "The singleton " + bean.getClass().getName()
                            + " has stopped by itself: its isRunning() is false. This"
                            + " instance keeps its key, so no other instance runs it. Start it again, or let it step down.");
            return;
        }
        begin();
    }

    private boolean saysThatItRuns() {
        try {
            return bean.isRunning();
        } catch (RuntimeException e) {
            return true; // unknown, so no warning
        }
    }
}

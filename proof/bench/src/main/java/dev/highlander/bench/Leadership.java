package dev.highlander.bench;

import dev.highlander.drills.Job;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the job between two callbacks of an elector. */
final class Leadership {
    private final Job job;
    private @Nullable Worker worker;

    Leadership(Job job) {
        this.job = job;
    }

    synchronized void granted() {
        if (worker == null) {
            worker = Worker.start(job);
        }
    }

    synchronized void revoked() {
        Worker running = worker;
        worker = null;
        notifyAll();
        if (running != null) {
            try {
                running.stop();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** An elector releases its lock on a thread of its own. A shutdown hook that did not wait for it would cost a whole timeout. */
    synchronized void awaitRevoked(Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        try {
            while (worker != null && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

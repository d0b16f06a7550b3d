package dev.highlander.spring.internal.singleton;

import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/** Stops a lifecycle bean. {@link OneCallStart} starts the bean. */
record LifecycleService(Lifecycle bean) implements Service<Lifecycle> {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    private static final long POLL_INTERVAL_NANOS = 100_000_000L;

    @Override
    public Lifecycle start() {
        return bean;
    }

    /** Returns when the bean has stopped. The kill interrupts only the bean's own code, because a wait that ended here would miss a late end. */
    @Override
    public void stop(Lifecycle started, StopReason why) {
        CompletableFuture<Void> callback = null;
        try {
            // Spring calls stop(Runnable) only on a running bean, so a stopped bean need not call back.
            if (started instanceof SmartLifecycle smart && smart.isRunning()) {
                CompletableFuture<Void> stopped = new CompletableFuture<>();
                callback = stopped;
                smart.stop(() -> stopped.complete(null));
                stopped.join();
            } else {
                started.stop();
            }
        } catch (RuntimeException | Error e) {
            if (!ServiceChild.isInKilledStop()) {
                awaitNotRunning(e);
                // After the kill, an exception would keep the key although the bean has ended.
                if (!ServiceChild.isInKilledStop()) {
                    throw e;
                }
            } else if (callback != null) {
                logFailure(
                        "was interrupted after its grace, and failed. Its key is kept until it calls back. If it never does,"
                                + " restart this instance, and give the bean a longer grace.",
                        e);
                callback.join();
            } else {
                throw e;
            }
        }
    }

    private void awaitNotRunning(Throwable failure) {
        if (bean.isRunning()) {
            logFailure(
                    "failed, and its isRunning() is still true. Its key is kept until isRunning() returns false.",
                    failure);
        }
        while (bean.isRunning()) {
            Thread.interrupted(); // or the next line would not wait
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }

    private void logFailure(String what, Throwable failure) {
        LOG.log(Level.ERROR, "The stop of the singleton " + bean.getClass().getName() + " " + what, failure);
    }
}

package dev.highlander.spring.internal.singleton;

import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/** Watches and stops a lifecycle bean. {@link OneCallStart} starts the bean. */
final class LifecycleService implements Service<Lifecycle> {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    private static final long LOOK_MILLIS = 100;

    private final Lifecycle bean;
    private final Duration lookEvery;
    private volatile @Nullable LifecycleWatch watch;

    /** {@code lookEvery} is how often to check whether the bean still runs. */
    LifecycleService(Lifecycle bean, Duration lookEvery) {
        this.bean = bean;
        this.lookEvery = lookEvery;
    }

    @Override
    public Lifecycle start() {
        LifecycleWatch next = new LifecycleWatch(bean, lookEvery);
        watch = next;
        next.begin();
        return bean;
    }

    /** Returns when the bean has stopped. If the bean's own stop fails, this waits until the bean no longer runs. */
    @Override
    public void stop(Lifecycle started, StopReason why) throws InterruptedException {
        LifecycleWatch present = watch;
        if (present != null) {
            present.end();
        }
        try {
            stop(started);
        } catch (RuntimeException | Error e) {
            if (started.isRunning()) {
                LOG.log(
                        Level.ERROR,
                        "The stop of the singleton " + started.getClass().getName()
                                + " failed, and its isRunning() is still true. Its key is kept until isRunning() returns false.",
                        e);
            }
            while (started.isRunning()) {
                Thread.sleep(LOOK_MILLIS);
            }
            throw e;
        }
    }

    private static void stop(Lifecycle started) throws InterruptedException {
        // Spring calls stop(Runnable) only on a running bean, so a stopped bean need not call back.
        if (!(started instanceof SmartLifecycle smart) || !smart.isRunning()) {
            started.stop();
            return;
        }
        CountDownLatch stopped = new CountDownLatch(1);
        smart.stop(stopped::countDown);
        stopped.await();
    }
}

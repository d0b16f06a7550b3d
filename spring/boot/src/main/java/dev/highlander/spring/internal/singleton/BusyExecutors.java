package dev.highlander.spring.internal.singleton;

import dev.highlander.Singleton;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.StuckChildException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/**
 * Lets a run that a shutdown has cut short keep its key while Spring's executors work off their queues. They may have items of the run,
 * which the next holder would handle too. Cancelling the tasks instead would lose those that are meant to outlive the run.
 *
 * <p>The wait ends at the latest when Spring destroys this bean, which it does after the executors and before the locks.
 */
public final class BusyExecutors implements DisposableBean {
    public static final String BEAN = "highlanderBusyExecutors";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    private static final long LOOK_MILLIS = 20;

    private final ConfigurableListableBeanFactory beans;
    private final List<Singleton> waiting = new CopyOnWriteArrayList<>();
    private final CountDownLatch destroyed = new CountDownLatch(1);

    public BusyExecutors(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Call this before the shutdown closes {@code singleton}. {@code onWait} is called if its run has ended, but its key has to wait. */
    void delayReleaseOf(OpenSingleton singleton, Runnable onWait) {
        Map<String, ThreadPoolTaskExecutor> executors = new TreeMap<>();
        for (String name : beans.getSingletonNames()) {
            if (beans.getSingleton(name) instanceof ThreadPoolTaskExecutor executor) {
                executors.put(name, executor);
            }
        }
        singleton.awaitAfterKilledRuns(() -> CompletableFuture.runAsync(
                () -> await(singleton, executors, onWait),
                wait -> Daemons.thread("highlander-stop " + singleton.key(), wait)
                        .start()));
    }

    private void await(Singleton singleton, Map<String, ThreadPoolTaskExecutor> executors, Runnable onWait) {
        List<String> busy = busyOf(executors);
        if (busy.isEmpty()) {
            return;
        }
        LOG.log(
                Level.INFO,
                "{0} keeps its key while the executor {1} is busy, because that may have tasks of the interrupted run.",
                singleton.key(),
                String.join(" or ", busy));
        waiting.add(singleton);
        executors.keySet().forEach(name -> beans.registerDependentBean(BEAN, name));
        onWait.run(); // Spring must go on to its own wait for the executors
        try {
            while (!destroyed.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
                if (busyOf(executors).isEmpty()) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // the interrupter wants all threads to end
        }
    }

    private static List<String> busyOf(Map<String, ThreadPoolTaskExecutor> executors) {
        return executors.entrySet().stream()
                .filter(each ->
                        each.getValue().getQueueSize() > 0 || each.getValue().getActiveCount() > 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Waits for the releases, so that the next holders need not wait for a lease. */
    @Override
    public void destroy() {
        destroyed.countDown();
        for (Singleton each : waiting) {
            try {
                each.close();
            } catch (StuckChildException _) {
                // The run has ended late, and the state changes only with the release.
            }
        }
    }
}

package dev.highlander.spring.internal.singleton;

import dev.highlander.Singleton;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.lock.StuckChildException;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.messaging.listeners.Listeners;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.annotation.concurrent.GuardedBy;

/**
 * Closes the singletons whose schedules or listeners the application has switched off on this instance. Jobs first finish their open runs,
 * without a limit, as in plain Spring. Until then their singleton stays open, so a shutdown or a lost key stops it as usual.
 */
final class Switches {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final Listeners listeners;
    private final LocksWatch health;
    private final Supplier<CompletableFuture<?>> onChange;

    @GuardedBy("this")
    private final Map<Singleton, Stop> stops = new HashMap<>();

    private static final class Stop {
        /** Completes when the singleton is closed, or was switched on again in time. */
        private final CompletableFuture<Void> over = new CompletableFuture<>();

        private boolean isClosing;
    }

    /** {@code onChange} is called after each use of a switch and after each close. It returns the end of the stops that are under way. */
    Switches(Listeners listeners, LocksWatch health, Supplier<CompletableFuture<?>> onChange) {
        this.listeners = listeners;
        this.health = health;
        this.onChange = onChange;
        listeners.whenSwitched(onChange);
    }

    private void changed() {
        CompletableFuture<?> _ = onChange.get();
    }

    /** Whether {@code bean} is switched off. The health shows the answer, and each later change is reported. */
    boolean isOff(SingletonBean bean) {
        SingletonBean.Scheduled scheduled = bean.scheduled();
        if (scheduled != null) {
            scheduled.jobs().whenSwitched(this::changed);
        }
        boolean isOff = scheduled != null ? scheduled.jobs().isSwitchedOff() : listeners.isSwitchedOff(bean.key());
        health.switched(bean.key(), isOff);
        return isOff;
    }

    /** Begins to stop the open {@code singleton} of {@code bean}, or takes that back. Returns the end of a listener's stop. */
    CompletableFuture<?> follow(SingletonBean bean, Singleton singleton) {
        List<OpenJob> jobs = ((OpenSingleton) singleton).hints().view().jobs();
        boolean isOff = isOff(bean);
        synchronized (this) {
            Stop stop = stops.get(singleton);
            if (isOff && stop == null) {
                stop = begin(bean, singleton, jobs);
            } else if (!isOff && stop != null && !stop.isClosing) {
                stops.remove(singleton);
                jobs.forEach(OpenJob::switchOn);
                stop.over.complete(null);
            }
            return stop == null || !jobs.isEmpty() ? CompletableFuture.completedFuture(null) : stop.over;
        }
    }

    @GuardedBy("this")
    private Stop begin(SingletonBean bean, Singleton singleton, List<OpenJob> jobs) {
        Stop stop = new Stop();
        stops.put(singleton, stop);
        LOG.log(
                Level.INFO,
                "{0} stops on this instance, because the application has switched it off. Another instance may take over. To stop it"
                        + " on all instances, call highlander.request(Request.pause(\"{1}\")).",
                bean.origin(),
                bean.key());
        var _ = CompletableFuture.allOf(jobs.stream().map(OpenJob::switchOff).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> Daemons.thread("highlander-stop " + bean.key(), () -> close(singleton, stop))
                        .start());
        return stop;
    }

    private void close(Singleton singleton, Stop stop) {
        synchronized (this) {
            if (stop.over.isDone()) {
                return;
            }
            stop.isClosing = true;
        }
        try {
            singleton.close();
        } catch (StuckChildException e) {
            LOG.log(Level.ERROR, e.getMessage());
            singleton.closed().toCompletableFuture().join();
        }
        stop.over.complete(null);
        changed();
    }

    /** Whether a switch has closed {@code singleton}. The answer true is given only once. */
    synchronized boolean takeClosed(Singleton singleton) {
        Stop stop = stops.get(singleton);
        return stop != null && stop.over.isDone() && stops.remove(singleton, stop);
    }
}

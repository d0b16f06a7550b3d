package dev.highlander.spring.internal.singleton;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.internal.node.DefaultGrace;
import dev.highlander.internal.node.FrameworkAccess;
import dev.highlander.lock.Key;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.scheduled.ScheduledJobs;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;

/**
 * A singleton that the application defines.
 *
 * @param key the key that it claims
 * @param child the code that runs
 * @param origin the place of its definition, for messages
 * @param bean the name of the bean that runs. It must exist until the child has ended
 * @param highlander the application's Highlander, with the settings of the annotation
 * @param scheduled the rest of its definition, if it has {@code @Scheduled} methods. Then {@code child} is only a draft
 * @param watch compares what its lifecycle bean or listener does with the state of the key
 */
record SingletonBean(
        Key key,
        ChildSpec child,
        String origin,
        String bean,
        Highlander highlander,
        @Nullable Scheduled scheduled,
        @Nullable LifecycleWatch watch) {
    SingletonBean(Key key, ChildSpec child, String origin, String bean, Highlander highlander) {
        this(key, child, origin, bean, highlander, null, null);
    }

    SingletonBean watchedBy(LifecycleWatch next) {
        return new SingletonBean(key, child, origin, bean, highlander, scheduled, next);
    }

    /**
     * The {@code @Scheduled} methods of a singleton.
     *
     * @param jobs their jobs
     * @param hasGrace whether the annotation sets the grace
     */
    record Scheduled(ScheduledJobs jobs, boolean hasGrace) {}

    /** Calls {@code action} when Spring has chosen the schedulers. Only for a singleton with {@code @Scheduled} methods. */
    void whenConfigured(Runnable action) {
        Objects.requireNonNull(scheduled).jobs().whenConfigured(action);
    }

    /** Completes the child with the settings of its schedulers, which Spring must have chosen. */
    SingletonBean configured() {
        if (scheduled == null) {
            return this;
        }
        try {
            // Unless a grace is given, a scheduler's wait for termination sets it.
            Shutdown byDefault =
                    scheduled.jobs().termination().map(Shutdown::grace).orElse(child.shutdown());
            ChildSpec jobs = scheduled.jobs().child();
            jobs = scheduled.hasGrace() ? jobs.shutdown(child.shutdown()) : DefaultGrace.set(jobs, byDefault);
            return new SingletonBean(key, jobs, origin, bean, highlander, scheduled, null);
        } catch (BeansException e) {
            throw SingletonProblems.unknownScheduler(origin, e);
        }
    }

    /** A scheduled method has the threads of its scheduler, and a {@code ChildSpec} bean keeps those of its spec. */
    Singleton start(LocksWatch health) {
        Singleton singleton = FrameworkAccess.withJobThreads(highlander, null).start(key, child);
        if (watch != null) {
            watch.follow(singleton, health);
        }
        return singleton;
    }
}

package dev.highlander.spring.internal.scheduled;

import static dev.highlander.spring.internal.LibraryName.TRACKED_TASK;
import static dev.highlander.spring.internal.LibraryName.TRACKED_TASK_DELEGATE;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.SetupException;
import java.lang.StackWalker.Option;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.DelayedTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TriggerTask;

/** Refuses a task that a singleton adds, or that is a singleton. Spring would run such a task on every instance. */
final class GuardedRegistrar extends ScheduledTaskRegistrar {
    /** The names of the beans that are singletons as a whole. */
    private final Map<Object, String> singletons = Collections.synchronizedMap(new IdentityHashMap<>());

    void watch(Object singleton, String name) {
        if (singleton instanceof SchedulingConfigurer || singleton instanceof Runnable) {
            LibraryName.resolve(
                    "it can't see whether a SchedulingConfigurer runs " + name + " on every instance", TRACKED_TASK);
            singletons.put(singleton, name);
        }
    }

    @Override
    public void addTriggerTask(TriggerTask task) {
        super.addTriggerTask(checked(task));
    }

    @Override
    public void addCronTask(CronTask task) {
        super.addCronTask(checked(task));
    }

    @Override
    public void addFixedRateTask(IntervalTask task) {
        super.addFixedRateTask(checked(task));
    }

    @Override
    public void addFixedDelayTask(IntervalTask task) {
        super.addFixedDelayTask(checked(task));
    }

    @Override
    public void addOneTimeTask(DelayedTask task) {
        super.addOneTimeTask(checked(task));
    }

    private <T extends Task> T checked(T task) {
        for (Object singleton : List.of(singletons.keySet().toArray())) {
            if (singleton instanceof SchedulingConfigurer && isConfiguring(singleton)) {
                throw refusal(singleton, "adds a task as a SchedulingConfigurer");
            }
        }
        Object runnable = unwrapped(task.getRunnable());
        if (singletons.containsKey(runnable)) {
            throw refusal(runnable, "is also a task of a SchedulingConfigurer");
        }
        return task;
    }

    /** Only the stack tells which configurer adds a task. A configurer that merely chooses the scheduler is fine. */
    private static boolean isConfiguring(Object configurer) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(configurer);
        return StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("configureTasks")
                        && frame.getDeclaringClass().isAssignableFrom(type)));
    }

    /** A task wraps its runnable, to record the outcome. */
    private static Object unwrapped(Runnable runnable) {
        try {
            Optional<Runnable> inner = TRACKED_TASK.isInstance(runnable)
                    ? PrivateFields.read(runnable, TRACKED_TASK_DELEGATE, Runnable.class)
                    : Optional.empty();
            return inner.isPresent() ? unwrapped(inner.get()) : runnable;
        } catch (NoSuchFieldException _) {
            return runnable;
        }
    }

    private SetupException refusal(Object singleton, String what) {
        return new SetupException(
                "The bean \"" + singletons.get(singleton) + "\" is a @ClusterSingleton, and " + what
                        + ". Spring would run that task on every instance.",
                "To run the task on one instance, inject Highlander and call highlander.schedule(name, schedule, task) instead. To"
                        + " run it on every instance, move it to a bean without @ClusterSingleton.");
    }
}

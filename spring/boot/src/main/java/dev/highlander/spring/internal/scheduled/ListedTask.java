package dev.highlander.spring.internal.scheduled;

import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.StringValueResolver;

/**
 * Lets Spring read one {@code @Scheduled}, and make the task that it lists in {@code /actuator/scheduledtasks}. Only a registrar can
 * make such a task, so this class poses as its scheduler. It runs nothing.
 */
final class ListedTask extends ScheduledAnnotationBeanPostProcessor implements TaskScheduler {
    private final Runnable runnable;
    private final @Nullable ScheduledFuture<?> future;

    private ListedTask(ScheduledTaskRegistrar registrar, Runnable runnable, @Nullable ScheduledFuture<?> future) {
        super(registrar);
        this.runnable = runnable;
        this.future = future;
    }

    /**
     * Empty if a dash switches the schedule off.
     *
     * @param future tells the next execution, and is cancelled with the task. Null if the annotation is only checked
     * @throws IllegalStateException if Spring refuses the annotation
     */
    static Optional<ScheduledTask> of(
            Scheduled annotation,
            Method method,
            StringValueResolver placeholders,
            Runnable runnable,
            @Nullable ScheduledFuture<?> future) {
        ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();
        ListedTask reader = new ListedTask(registrar, runnable, future);
        registrar.setScheduler(future == null ? null : reader);
        reader.setEmbeddedValueResolver(placeholders);
        reader.processScheduled(annotation, method, runnable);
        return reader.getScheduledTasks().stream().findFirst();
    }

    @Override
    protected Runnable createRunnable(Object bean, Method method, @Nullable String scheduler) {
        return runnable;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
        return Objects.requireNonNull(future);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant start) {
        return Objects.requireNonNull(future);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
        return Objects.requireNonNull(future);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
        return Objects.requireNonNull(future);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
        return Objects.requireNonNull(future);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
        return Objects.requireNonNull(future);
    }
}

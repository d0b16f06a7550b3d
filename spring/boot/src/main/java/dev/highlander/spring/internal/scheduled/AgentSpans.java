package dev.highlander.spring.internal.scheduled;

import static dev.highlander.spring.internal.LibraryName.ERROR_HANDLING_TASK;
import static dev.highlander.spring.internal.LibraryName.ERROR_HANDLING_TASK_DELEGATE;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;

/**
 * Gives runs their spans under OpenTelemetry's Java agent. The agent wraps a task only when one of Spring's own schedulers is asked to
 * repeat it. So this class asks one that discards all tasks, and keeps the wrapper.
 */
final class AgentSpans {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private AgentSpans() {}

    /** Returns {@code task} itself if there is no agent. */
    static Runnable around(Runnable task) {
        if (!LibraryName.resolve("a tracing agent does not see the runs of " + task, ERROR_HANDLING_TASK)) {
            return task;
        }
        ScheduledThreadPoolExecutor discarding =
                new ScheduledThreadPoolExecutor(0, new ThreadPoolExecutor.DiscardPolicy());
        discarding.shutdown();
        List<Runnable> submitted = new ArrayList<>();
        ConcurrentTaskScheduler scheduler = new ConcurrentTaskScheduler(discarding);
        scheduler.setTaskDecorator(wrapped -> {
            submitted.add(wrapped);
            return wrapped;
        });
        var _ = scheduler.scheduleWithFixedDelay(task, Duration.ofDays(1));
        try {
            // Removes this scheduler's error handler, which would swallow the errors that the application's handler
            // must get.
            return PrivateFields.read(submitted.get(0), ERROR_HANDLING_TASK_DELEGATE, Runnable.class)
                    .orElse(task);
        } catch (NoSuchFieldException | IndexOutOfBoundsException e) {
            LOG.log(
                    Level.WARNING,
                    "With this version of Spring, a tracing agent does not see the runs of " + task + ".",
                    e);
            return task;
        }
    }
}

package dev.highlander.spring.internal.scheduled;

import static dev.highlander.spring.internal.LibraryName.ASYNC_DECORATOR;
import static dev.highlander.spring.internal.LibraryName.ASYNC_ERROR_HANDLER;
import static dev.highlander.spring.internal.LibraryName.ASYNC_TARGET;
import static dev.highlander.spring.internal.LibraryName.ASYNC_TERMINATION;
import static dev.highlander.spring.internal.LibraryName.ASYNC_VIRTUAL_THREADS;
import static dev.highlander.spring.internal.LibraryName.CONCURRENT_DECORATOR;
import static dev.highlander.spring.internal.LibraryName.CONCURRENT_ERROR_HANDLER;
import static dev.highlander.spring.internal.LibraryName.CONCURRENT_EXECUTOR;
import static dev.highlander.spring.internal.LibraryName.POOL_AWAITS_TASKS;
import static dev.highlander.spring.internal.LibraryName.POOL_DECORATOR;
import static dev.highlander.spring.internal.LibraryName.POOL_ERROR_HANDLER;
import static dev.highlander.spring.internal.LibraryName.POOL_TERMINATION;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.TaskUtils;
import org.springframework.util.ErrorHandler;

/**
 * The settings of one of the application's schedulers. A run has a thread of its own with these settings, so that it never waits
 * for the run of another key. Only a scheduler that hides its settings gets the call itself.
 */
final class SchedulerSettings {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** The tasks that share a single thread of the scheduler. */
    private enum InTurn {
        NONE,
        DELAYS,
        ALL
    }

    private ThreadFactory threads = Executors.defaultThreadFactory();
    private InTurn inTurn = InTurn.NONE;
    private TaskDecorator decorator = call -> call;
    private ErrorHandler errorHandler = TaskUtils.getDefaultErrorHandler(true);
    private ZoneId zone = ZoneId.systemDefault();
    private Duration termination = Duration.ZERO;
    private SchedulerLoad load = new SchedulerLoad(SchedulerLoad.UNLIMITED);
    private @Nullable TaskScheduler unreadable;

    private SchedulerSettings() {}

    /** Returns the settings of the thread that Spring uses if the application has no scheduler. */
    static SchedulerSettings standard() {
        SchedulerSettings settings = new SchedulerSettings();
        settings.inTurn = InTurn.ALL;
        return settings;
    }

    /** {@code hasChosenSize} says whether the size of its pool comes from the application, rather than from a default of Spring. */
    static SchedulerSettings of(TaskScheduler scheduler, boolean hasChosenSize) {
        SchedulerSettings settings = new SchedulerSettings();
        settings.zone = Optional.ofNullable(scheduler.getClock()) // a mock has no clock
                .map(Clock::getZone)
                .orElse(settings.zone);
        try {
            settings.termination = terminationOf(scheduler);
            if (settings.read(scheduler, hasChosenSize)) {
                return settings;
            }
        } catch (NoSuchFieldException e) {
            LOG.log(Level.DEBUG, "A setting of the scheduler can't be read.", e);
        }
        settings.unreadable = scheduler;
        return settings;
    }

    private static Duration terminationOf(TaskScheduler scheduler) throws NoSuchFieldException {
        if (scheduler instanceof SimpleAsyncTaskScheduler) {
            return millis(scheduler, ASYNC_TERMINATION);
        }
        return scheduler instanceof ThreadPoolTaskScheduler
                        && PrivateFields.read(scheduler, POOL_AWAITS_TASKS, Boolean.class)
                                .orElse(false)
                ? millis(scheduler, POOL_TERMINATION)
                : Duration.ZERO;
    }

    private static Duration millis(TaskScheduler scheduler, LibraryName field) throws NoSuchFieldException {
        return Duration.ofMillis(
                Math.max(0, PrivateFields.read(scheduler, field, Long.class).orElse(0L)));
    }

    /** Reads only Spring's own classes, because a subclass or a proxy may do anything with a task. */
    private boolean read(TaskScheduler scheduler, boolean hasChosenSize) throws NoSuchFieldException {
        Class<?> type = scheduler.getClass();
        if (type == SimpleAsyncTaskScheduler.class) {
            return readThreads((SimpleAsyncTaskScheduler) scheduler)
                    && readHooks(scheduler, ASYNC_DECORATOR, ASYNC_ERROR_HANDLER);
        } else if (type == ThreadPoolTaskScheduler.class) {
            return readThreads(((ThreadPoolTaskScheduler) scheduler).getScheduledThreadPoolExecutor(), hasChosenSize)
                    && readHooks(scheduler, POOL_DECORATOR, POOL_ERROR_HANDLER);
        }
        return type == ConcurrentTaskScheduler.class
                && PrivateFields.read(scheduler, CONCURRENT_EXECUTOR, ScheduledExecutorService.class)
                        .filter(executor -> executor.getClass() == ScheduledThreadPoolExecutor.class)
                        .map(executor -> readThreads((ScheduledThreadPoolExecutor) executor, hasChosenSize))
                        .orElse(false)
                && readHooks(scheduler, CONCURRENT_DECORATOR, CONCURRENT_ERROR_HANDLER);
    }

    private boolean readHooks(TaskScheduler scheduler, LibraryName decoratorField, LibraryName errorHandlerField)
            throws NoSuchFieldException {
        decorator = PrivateFields.read(scheduler, decoratorField, TaskDecorator.class)
                .orElse(decorator);
        errorHandler = PrivateFields.read(scheduler, errorHandlerField, ErrorHandler.class)
                .orElse(errorHandler);
        return true;
    }

    private boolean readThreads(ScheduledThreadPoolExecutor pool, boolean hasChosenSize) {
        threads = pool.getThreadFactory();
        inTurn = pool.getCorePoolSize() <= 1 ? InTurn.ALL : InTurn.NONE;
        if (hasChosenSize) {
            load = new SchedulerLoad(Math.max(1, pool.getCorePoolSize()));
        }
        return true;
    }

    private boolean readThreads(SimpleAsyncTaskScheduler scheduler) throws NoSuchFieldException {
        if (PrivateFields.read(scheduler, ASYNC_TARGET, Executor.class).isPresent()) {
            return false;
        }
        ThreadFactory given = scheduler.getThreadFactory();
        if (PrivateFields.read(scheduler, ASYNC_VIRTUAL_THREADS, Object.class).isPresent()) {
            threads =
                    Thread.ofVirtual().name(scheduler.getThreadNamePrefix(), 0).factory();
        } else {
            threads = given == null ? scheduler::createThread : given;
        }
        inTurn = scheduler.getConcurrencyLimit() == 1 ? InTurn.ALL : InTurn.DELAYS;
        if (scheduler.getConcurrencyLimit() > 0) {
            load = new SchedulerLoad(scheduler.getConcurrencyLimit());
        }
        return true;
    }

    /** Whether the scheduler would run such a task on its single thread. */
    boolean runsInTurn(boolean isDelay) {
        return inTurn == InTurn.ALL || (inTurn == InTurn.DELAYS && isDelay);
    }

    /** The zone of a cron expression that names none. */
    ZoneId zone() {
        return zone;
    }

    /** How long the scheduler awaits its tasks at its end. Zero if that is not set. */
    Duration termination() {
        return termination;
    }

    /** Gives a thread the application's class loader, unless the scheduler's factory has chosen one. */
    @SuppressWarnings("ReferenceEquality")
    ThreadFactory threads(@Nullable ClassLoader application) {
        return task -> {
            Thread thread = threads.newThread(task);
            if (application != null
                    && thread.getContextClassLoader() == Thread.currentThread().getContextClassLoader()) {
                thread.setContextClassLoader(application);
            }
            return thread;
        };
    }

    /** Runs {@code call} as the scheduler would, and returns when it has ended. */
    void run(ScheduledCall call) throws InterruptedException {
        TaskScheduler scheduler = unreadable;
        if (scheduler == null) {
            runHere(call);
            return;
        }
        try {
            if (scheduler.schedule(call, Instant.EPOCH) != null) { // a mock returns null, and runs nothing
                call.await();
            }
        } catch (RejectedExecutionException _) {
            runHere(call); // Spring shuts a scheduler down before singletons stop, and this tick is already recorded
        }
    }

    private void runHere(ScheduledCall call) {
        load.begun(call.key());
        try {
            decorator
                    .decorate(TaskUtils.decorateTaskWithErrorHandler(call, errorHandler, true))
                    .run();
        } finally {
            call.withdraw();
            load.ended(call.key());
        }
    }
}

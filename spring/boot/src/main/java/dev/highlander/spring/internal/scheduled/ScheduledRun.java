package dev.highlander.spring.internal.scheduled;

import dev.highlander.Term;
import dev.highlander.spring.internal.Beans;
import io.micrometer.observation.ObservationRegistry;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;

/** Calls a {@code @Scheduled} method of a singleton, under the term that it was scheduled for. */
public final class ScheduledRun implements SchedulingAwareRunnable {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private static final ThreadLocal<Boolean> RUNS = ThreadLocal.withInitial(() -> false);

    private final ScheduledTerm child;
    private final Schedule schedule;
    private final Term term;
    private final Method method;
    private final @Nullable String scheduler;
    private final Supplier<@Nullable ObservationRegistry> observations;
    private String id = "";
    private @Nullable CronTicks cron;

    ScheduledRun(
            ScheduledTerm child,
            Schedule schedule,
            Term term,
            Method method,
            @Nullable String scheduler,
            Supplier<@Nullable ObservationRegistry> observations) {
        this.child = child;
        this.schedule = schedule;
        this.term = term;
        this.method = method;
        this.scheduler = scheduler;
        this.observations = observations;
    }

    /** Returns the trigger to use for this run instead of the trigger of {@code task}. */
    CronTicks on(CronTask task, String zone) {
        id = (method.getName() + "() " + task.getExpression() + " " + zone).strip();
        Optional<Instant> begun;
        try {
            begun = schedule.ticks().begunUntil(id, term);
        } catch (Exception e) {
            throw new IllegalStateException("The ticks of " + id + " can't be read: " + e.getMessage(), e);
        }
        CronTicks ticks = new CronTicks(task, schedule.catchUp() ? begun.orElse(null) : null);
        cron = ticks;
        return ticks;
    }

    /** Whether the current thread is inside a scheduled run of a singleton. */
    public static boolean isOnThisThread() {
        return RUNS.get();
    }

    @Override
    public void run() {
        Instant tick = cron == null ? null : cron.take();
        if (!child.enter(method)) {
            return;
        }
        RUNS.set(true);
        try {
            if ((cron == null || (tick != null && begins(tick))) && term.isHeld()) {
                observe();
            }
        } catch (RuntimeException | Error e) {
            if (!child.isEnding()) {
                throw e;
            }
            LOG.log(Level.DEBUG, () -> this + " ended when it was stopped", e);
        } finally {
            RUNS.remove();
            child.leave();
        }
    }

    private boolean begins(Instant tick) {
        try {
            if (schedule.ticks().begin(id, term, tick)) {
                if (tick.isBefore(term.since())) {
                    LOG.log(Level.INFO, "{0} runs now for its tick of {1}, which no instance has begun.", this, tick);
                }
                return true;
            }
        } catch (Exception e) {
            throw new IllegalStateException(
                    this + " does not run for its tick of " + tick + ", because that can't be recorded: "
                            + e.getMessage(),
                    e);
        }
        LOG.log(
                Level.INFO,
                "{0} does not run for its tick of {1}: this tick or a later one has already begun.",
                this,
                tick);
        return false;
    }

    /** Calls the method inside an observation, as Spring does for its own runs. */
    private void observe() {
        ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(schedule.bean(), method);
        ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
                .observation(null, new DefaultScheduledTaskObservationConvention(), () -> context, observations.get())
                .observe(() -> {
                    call();
                    context.setComplete(true);
                });
    }

    private void call() {
        try {
            if (method.getParameterCount() == 0) {
                Beans.call(method, schedule.bean());
            } else {
                Beans.call(method, schedule.bean(), term);
            }
        } catch (Exception e) {
            ReflectionUtils.rethrowRuntimeException(e);
        }
    }

    @Override
    public @Nullable String getQualifier() {
        return scheduler;
    }

    /** Returns the name that the Actuator shows, in the form of Spring's own runs. */
    @Override
    public String toString() {
        return method.getDeclaringClass().getName() + "." + method.getName();
    }
}

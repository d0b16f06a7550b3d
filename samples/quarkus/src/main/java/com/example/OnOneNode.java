package com.example;

import com.cronutils.model.time.ExecutionTime;
import dev.highlander.Highlander;
import dev.highlander.job.Schedule;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import io.quarkus.scheduler.Scheduler;
import io.quarkus.scheduler.Trigger;
import io.quarkus.scheduler.common.runtime.CronParser;
import io.quarkus.scheduler.common.runtime.ScheduledInvoker;
import io.quarkus.scheduler.common.runtime.ScheduledMethod;
import io.quarkus.scheduler.common.runtime.SchedulerContext;
import io.quarkus.scheduler.common.runtime.util.SchedulerUtils;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.ExecutionException;

/**
 * Runs each method with {@code @Scheduled(identity = "...", skipExecutionIf = OnOneNode.class)} as a job, whose key is that identity.
 *
 * <p>Quarkus sees only skipped executions, so its pauses, events and traces do not apply to these jobs. The package
 * {@code common.runtime} is internal to Quarkus, so test this bean when you upgrade.
 */
@Singleton
public class OnOneNode implements Scheduled.SkipPredicate {
    private record Execution(Trigger getTrigger, Instant getFireTime, Instant getScheduledFireTime)
            implements ScheduledExecution {}

    @Inject
    SchedulerContext context;

    /** Always skips, even on the holder, because Highlander could not stop a run that Quarkus has started. */
    @Override
    public boolean test(ScheduledExecution execution) {
        return true;
    }

    void start(@Observes StartupEvent event, Scheduler quarkus, Highlander highlander) {
        if (!quarkus.isStarted()) { // as with quarkus.scheduler.enabled=false
            return;
        }
        for (ScheduledMethod method : context.getScheduledMethods()) {
            for (Scheduled scheduled : method.getSchedules()) {
                if (scheduled.skipExecutionIf() == OnOneNode.class) {
                    schedule(method, scheduled, quarkus, highlander);
                }
            }
        }
    }

    private void schedule(ScheduledMethod method, Scheduled scheduled, Scheduler quarkus, Highlander highlander) {
        ScheduledInvoker invoker = context.createInvoker(method.getInvokerClassName());
        String key = SchedulerUtils.lookUpPropertyValue(scheduled.identity());
        require(!key.isEmpty(), method, "Give it an identity, which becomes its key.");
        require(invoker.isBlocking(), method, "Let it block and return void, or its work would go on without the key.");
        require(scheduled.executionMaxDelay().isEmpty(), method, "Remove executionMaxDelay.");
        Trigger trigger = quarkus.getScheduledJob(key);
        if (trigger == null) { // its schedule is "off"
            return;
        }
        highlander.schedule(key, scheduled.cron().isEmpty() ? rate(scheduled) : calendar(scheduled), run -> {
            try {
                // A blocking invoker calls the method on this thread, in a request scope.
                invoker.invoke(new Execution(trigger, Instant.now(), run.tick()))
                        .toCompletableFuture()
                        .get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof Exception cause ? cause : e;
            }
        });
    }

    private static void require(boolean condition, ScheduledMethod method, String advice) {
        if (!condition) {
            throw new IllegalStateException(method.getMethodDescription() + " can't run on one node. " + advice);
        }
    }

    private static Schedule rate(Scheduled scheduled) {
        long period = SchedulerUtils.parseEveryAsMillis(scheduled).orElseThrow();
        long delay = scheduled.delay() > 0 || scheduled.delayed().isEmpty()
                ? scheduled.delayUnit().toMillis(scheduled.delay())
                : SchedulerUtils.parseDelayedAsMillis(scheduled);
        return Schedule.fixedRate(Duration.ofMillis(period)).initialDelay(Duration.ofMillis(delay));
    }

    private Schedule calendar(Scheduled scheduled) {
        String cron = SchedulerUtils.lookUpPropertyValue(scheduled.cron());
        ZoneId zone = Objects.requireNonNullElse(SchedulerUtils.parseCronTimeZone(scheduled), ZoneId.systemDefault());
        ExecutionTime ticks = ExecutionTime.forCron(new CronParser(context.getCronType()).parse(cron));
        return Schedule.calendar(
                cron + " " + zone,
                after -> ticks.nextExecution(
                                after.truncatedTo(ChronoUnit.SECONDS).atZone(zone))
                        .map(ZonedDateTime::toInstant));
    }
}

package dev.highlander.spring.internal.scheduled;

import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** A cron trigger that tells each run which tick it is for. It can resume where an earlier term ended. */
final class CronTicks extends CronTrigger {
    private final CronTrigger cron;
    private final @Nullable Instant resumeAt;
    private final Queue<Instant> due = new ConcurrentLinkedQueue<>();

    /**
     * {@code resumeAt} is the latest tick that has begun. If later ticks are overdue, only the last overdue tick fires, at
     * once.
     */
    CronTicks(CronTask task, @Nullable Instant resumeAt) {
        super(task.getExpression());
        this.cron = (CronTrigger) task.getTrigger(); // the task's trigger knows the time zone
        this.resumeAt = resumeAt;
    }

    @Override
    public @Nullable Instant nextExecution(TriggerContext context) {
        Instant fired = context.lastScheduledExecution();
        Instant next = fired == null ? first(context) : cron.nextExecution(context);
        if (fired != null) {
            due.removeIf(tick -> tick.isBefore(fired)); // the scheduler had no thread for these ticks
        }
        if (next != null) {
            due.add(next);
        }
        return next;
    }

    private @Nullable Instant first(TriggerContext context) {
        Instant now = context.getClock().instant();
        if (resumeAt == null || resumeAt.isAfter(now)) { // another instance's clock may be ahead
            return cron.nextExecution(context);
        }
        Instant latest = after(resumeAt);
        if (latest == null || latest.isAfter(now)) {
            return latest;
        }
        // A binary search for the latest overdue tick, because there may be millions. Ticks are whole seconds.
        Instant until = now;
        while (!latest.plusSeconds(1).isAfter(until)) {
            Instant middle = latest.plus(Duration.between(latest, until).dividedBy(2));
            Instant later = after(middle);
            if (later == null || later.isAfter(now)) {
                until = middle;
            } else {
                latest = later;
            }
        }
        return latest;
    }

    private @Nullable Instant after(Instant tick) {
        return cron.nextExecution(new SimpleTriggerContext(tick, tick, tick));
    }

    /** Removes and returns the tick of the run that begins now. */
    @Nullable
    Instant take() {
        return due.poll();
    }
}

package dev.highlander.spring.internal.scheduled;

import dev.highlander.job.Schedule;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Optional;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.DelayedTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.support.CronExpression;

/** Translates Spring's schedules, and keeps their meaning. */
final class SpringSchedules {
    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private SpringSchedules() {}

    /** @throws IllegalArgumentException if a rate or a delay is negative */
    static Schedule of(Task task, ZoneId zone, boolean anewEachTerm) {
        if (task instanceof CronTask cron) {
            CronExpression expression = CronExpression.parse(cron.getExpression());
            return Schedule.calendar(
                    cron.getExpression() + " " + zone.getId(),
                    after -> Optional.ofNullable(expression.next(after.atZone(zone)))
                            .map(ZonedDateTime::toInstant));
        }
        if (task instanceof IntervalTask interval) {
            Schedule schedule = repeated(interval).initialDelay(capped(interval.getInitialDelayDuration()));
            return anewEachTerm ? schedule.anewEachTerm() : schedule;
        }
        return Schedule.oncePerTerm().initialDelay(capped(((DelayedTask) task).getInitialDelayDuration()));
    }

    private static Schedule repeated(IntervalTask task) {
        Duration length = task.getIntervalDuration();
        if (length.compareTo(LONGEST) > 0) {
            return Schedule.oncePerTerm(); // fixedDelay = Long.MAX_VALUE is the old way to say "once after the start"
        }
        if (!length.isNegative() && length.compareTo(SHORTEST) < 0) {
            length = SHORTEST;
        }
        return task instanceof FixedRateTask ? Schedule.fixedRate(length) : Schedule.fixedDelay(length);
    }

    private static Duration capped(Duration delay) {
        return delay.compareTo(LONGEST) > 0 ? LONGEST : delay;
    }
}

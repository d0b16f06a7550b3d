package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.record.JobRecord.NEVER;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.util.List;

/**
 * An initial delay as Spring means it: each instance waits for it, counted from its own start. The wait is stored as the job's next tick, so
 * that no reader of the record takes the job for overdue.
 */
public final class InstanceDelay {
    /** The longest delay that a schedule accepts. It stands for "never". */
    public static final Duration ENDLESS = Duration.ofDays(36_500);

    /** The limit for a job that has run before. Without it, frequent deployments could put off a daily job for ever. */
    private static final long MAX_REPEATED_MILLIS = 300_000;

    /** Marks the task of a job whose initial delay has this meaning. */
    public interface Marker {}

    private final JobTerm term;
    private final Schedule schedule;

    InstanceDelay(JobTerm term) {
        this.term = term;
        this.schedule = term.spec().schedule();
    }

    boolean applies() {
        return term.spec().task() instanceof Marker && !schedule.isAnewEachTerm();
    }

    /** Whether the wait goes on for longer than one period of the job. */
    boolean displacesTicks(JobRecord record, long now) {
        return end(record, now) > term.ticks().after(now);
    }

    /** Moves the next tick and a retry to the end of the wait, unless they are later anyway. */
    JobRecord postpone(JobRecord record, long now, List<JobAction> actions) {
        long end = end(record, now);
        if (end <= now) {
            return record;
        }
        JobRecord next = record;
        if (schedule.kind() == Schedule.Kind.RATE && record.due() <= now) {
            long latest = term.ticks().from(record.due(), now).last();
            // Missed ticks would raise an alarm throughout the wait.
            next = term.pass(record, latest - 1, Outcome.SKIPPED, "its initial delay was not over", actions);
        }
        return next.withDue(Math.max(next.due(), end)).withRetryAt(isEndless() ? NEVER : Math.max(next.retryAt(), end));
    }

    private long end(JobRecord record, long now) {
        long delay = applies() ? schedule.initialDelay().toMillis() : 0;
        boolean isLimited = record.lastRunOfATick().isPresent() && !isEndless();
        long start = Math.min(term.opened(), now); // the clock may have gone back
        return start + (isLimited ? Math.min(delay, MAX_REPEATED_MILLIS) : delay);
    }

    private boolean isEndless() {
        return schedule.initialDelay().equals(ENDLESS);
    }
}

package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.record.JobRecord.NEVER;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An initial delay as Spring means it: each instance waits for it, counted from its own start. The wait is stored as the job's next tick, so
 * that no reader of the record takes the job for overdue. The record does not keep the tick's original time, so a successor that is past
 * its own wait derives that time from the history.
 */
public final class InstanceDelay {
    /** The longest delay that a schedule accepts. It stands for "never". */
    public static final Duration ENDLESS = Duration.ofDays(36_500);

    /** Without this limit, daily deployments could put off a daily job for ever. A new job's first tick has the whole delay anyway. */
    private static final long MAX_WAIT_MILLIS = 300_000;

    /**
     * Marks the task of a job whose initial delay has this meaning. The setting is in the task's type, so code that wraps such a task must
     * implement this too.
     */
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
    boolean displacesTicks(long now) {
        return end(now) > term.ticks().after(now);
    }

    /** Moves the next tick and a retry to the end of the wait, unless they are later anyway. */
    JobRecord postpone(JobRecord record, long now, List<JobAction> actions) {
        long end = end(now);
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

    /** Whether an earlier holder may have postponed the record. A new job's first tick does not count, because it has a delay of its own. */
    boolean mayBePostponed(JobRecord record) {
        return applies()
                && !isEndless()
                && schedule.kind() != Schedule.Kind.CALENDAR
                && record.lastRunOfATick().isPresent();
    }

    /** The time of the next tick if no holder had postponed it. Where the history lacks a time, {@code now} errs on the late side. */
    long originalTick(JobRecord record, long now) {
        RunRecord latest = record.history().stream()
                .filter(entry -> !entry.byHand())
                .max(Comparator.comparing(RunRecord::lastTick)) // of several tries, this is the newest
                .orElseThrow();
        Optional<Instant> from = schedule.kind() == Schedule.Kind.RATE
                ? Optional.of(latest.lastTick())
                : latest.ended().or(latest::began);
        return term.ticks().after(from.map(Instant::toEpochMilli).orElse(now));
    }

    /** Like {@link #originalTick}, for the retry. */
    long originalRetry(JobRecord record, long now) {
        Optional<Instant> ended = record.lastRunOfATick().flatMap(RunRecord::ended);
        return ended.map(Instant::toEpochMilli).orElse(now)
                + term.spec().retryPause().toMillis();
    }

    private long end(long now) {
        long delay = applies() ? schedule.initialDelay().toMillis() : 0;
        long start = Math.min(term.opened(), now); // the clock may have gone back
        return start + (isEndless() ? delay : Math.min(delay, MAX_WAIT_MILLIS));
    }

    private boolean isEndless() {
        return schedule.initialDelay().equals(ENDLESS);
    }
}

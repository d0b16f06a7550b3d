package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.record.JobRecord.NEVER;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.job.JobSpec.Overlap;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides about the ticks that are due and have not begun: each one waits, is skipped or is missed. Part of a {@link JobMachine}.
 *
 * <ul>
 *   <li>Of several ticks that are due, only the latest runs. The others are accounted for.
 *   <li>A calendar's tick that is later than the limit does not run. Other ticks and retries stay due until the next tick.
 *   <li>A tick is not late while it waits for a run of its job or its group. That also holds across an orderly stop.
 * </ul>
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
class Backlog {
    /** A job that can't begin may pass many ticks. They are accounted for in batches, which grow to this length. */
    private static final long MAX_BATCH = 60_000;

    private final JobTerm term;
    private final Ticks ticks;
    private final boolean isTimeless;

    private boolean isBlocked;
    private boolean isBlockedByGroup;
    private long blockedSince;
    /** The latest time at which a run kept this job from beginning. */
    private long blockedAt;

    /** The latest time at which the job could have begun. */
    private long readyAt;

    private long accountAt;

    Backlog(JobTerm term) {
        this.term = term;
        this.ticks = term.ticks();
        Kind kind = term.spec().schedule().kind();
        this.isTimeless = kind == Kind.DELAY || kind == Kind.TERM;
    }

    /** Begins with {@code record}, at the start of a term or after the clock has gone back. */
    void restart(JobRecord record, long now) {
        blockedAt = Math.min(now, Math.max(blockedAt, record.waited()));
        readyAt = now;
        accountAt = now;
    }

    /**
     * Calls {@link #settle} if the job {@code isReady} to begin, or if a batch is complete. A job that {@code isQueued} adds no write to
     * the overload, so it must not use {@link #wakeAt}, which would be in the past.
     */
    JobRecord review(
            JobRecord record,
            @Nullable RunRecord run,
            Turn turn,
            boolean isReady,
            boolean isQueued,
            long now,
            List<JobAction> actions) {
        boolean blocks = run != null || turn == Turn.TAKEN;
        readyAt = isReady ? now : readyAt;
        JobRecord next = record;
        if (isReady || blocks != isBlocked || (now >= accountAt && !isQueued)) {
            next = settle(record, run, now, actions);
            accountAt = next.due() == record.due() ? now : now + Math.min(MAX_BATCH, now - readyAt);
        }
        blockedSince = isBlocked ? blockedSince : now;
        isBlocked = blocks;
        isBlockedByGroup = blocks && run == null;
        return next;
    }

    /** Leaves at most one tick due, and neither a tick nor a retry that is too late. {@code run} is the job's own. */
    JobRecord settle(JobRecord record, @Nullable RunRecord run, long now, List<JobAction> actions) {
        blockedAt = isBlocked ? now : blockedAt;
        JobRecord next = record;
        if (!isTimeless && record.due() <= now) {
            long latest = ticks.from(record.due(), now).last();
            if (isBlocked) {
                long until = Math.max(latest - 1, now - skipsAfter(run));
                String behind = term.spec().group().isPresent() ? JobRecord.BEHIND_ITS_GROUP : JobRecord.BEHIND_OTHERS;
                String why = isBlockedByGroup ? behind : "an earlier run had not ended";
                next = term.pass(record, until, Outcome.SKIPPED, why, actions);
            } else {
                long until = isTooLate(timeOf(latest), false, now) ? latest : latest - 1;
                next = term.pass(record, until, Outcome.MISSED, "no node could begin it in time", actions);
            }
        }
        if (isTooLate(timeOfOwed(next.retryAt()), false, now)) {
            actions.add(new JobAction.Warn("is not retried, because no node was available in time."));
            next = next.withRetryAt(NEVER);
        }
        return next;
    }

    /**
     * Returns how long a tick waits for {@code run} before it is skipped. Only the length of a run displaces ticks, so they wait as
     * long as the run itself has waited.
     */
    long skipsAfter(@Nullable RunRecord run) {
        if (run == null || term.spec().overlap() == Overlap.WAIT || run.byHand() || run.attempt() > 1) {
            return Ticks.END_OF_TIME;
        }
        long tick = run.tick().toEpochMilli();
        return tick < term.since() ? Ticks.END_OF_TIME : Math.max(0, blockedSince - tick);
    }

    /** Tells the next term how long the ticks that it inherits have waited. Call {@link #settle} first. */
    JobRecord handOver(JobRecord record) {
        boolean hasWaited = blockedAt > Math.min(record.due(), record.retryAt());
        return hasWaited ? record.withWaited(blockedAt) : record;
    }

    /** Returns the time from which the lateness of {@code tick} counts. */
    long timeOf(long tick) {
        return isTimeless ? NEVER : term.spec().schedule().kind() == Kind.RATE ? timeOfOwed(tick) : tick;
    }

    /** A retry or the tick of a rate never grows late, unless another scheduler may have done its work meanwhile. */
    long timeOfOwed(long time) {
        return term.spec().runsLateTicks() ? NEVER : time;
    }

    boolean isTooLate(long time, boolean byHand, long now) {
        return !isBlocked && now - Math.max(time, blockedAt) > (byHand ? term.latestByHand() : term.latest());
    }

    /** The time of the next {@link #review}, after one at {@code now}. */
    long wakeAt(JobRecord record, @Nullable RunRecord run, long now) {
        long tick = record.due();
        if (tick <= now) {
            tick = isTimeless ? NEVER : Math.min(ticks.after(tick), tick + skipsAfter(run));
        }
        return Math.min(Math.max(tick, accountAt), record.retryAt() > now ? record.retryAt() : NEVER);
    }
}

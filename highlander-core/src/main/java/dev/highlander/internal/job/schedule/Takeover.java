package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.record.JobRecord.NEVER;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.job.Schedule.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides where a job goes on in a new term. In the result, every tick from {@link JobRecord#due()} on is certain not to have begun.
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
public class Takeover {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    /** A wrong time zone must not repeat ticks. Only a record that is further ahead than that is ignored. */
    private static final long FURTHEST_AHEAD = 26 * HOUR;

    private final JobTerm term;
    private final Ticks ticks;
    private final Schedule schedule;

    /**
     * The knowledge of a term about earlier ones.
     *
     * @param stored whether the record comes from a store, and not from other nodes
     * @param former the time up to which ticks have begun, by the table that is shared with nodes of 0.2.0
     */
    public record Found(boolean stored, Optional<JobRecord> record, OptionalLong former) {}

    Takeover(JobTerm term) {
        this.term = term;
        this.ticks = term.ticks();
        this.schedule = term.spec().schedule();
    }

    /** Whether the record shows every run that has begun. A term in between may have been one that keeps no records. */
    boolean isComplete(Found found) {
        JobRecord record = found.record().orElse(null);
        if (record == null) {
            return false;
        }
        if (found.stored()) {
            return term.previous().orElse(0) <= record.term();
        }
        return record.term() == term.token() // an earlier child of this term, on this node
                || (record.ending() != Ending.OPEN && term.previous().orElse(-1) == record.term());
    }

    /** Returns the first record of this term, and adds to {@code actions} what has to be reported. */
    JobRecord adopt(Found found, long now, List<JobAction> actions) {
        JobRecord before =
                found.record().orElse(JobRecord.blank(term.key(), term.spec().name()));
        boolean complete = isComplete(found);
        JobRecord record = withoutOpenRun(before, now, actions);
        if (record.retryAt() != NEVER && !complete) {
            actions.add(
                    new JobAction.Warn("is not retried, because nothing shows whether another node has done that."));
            record = record.withRetryAt(NEVER);
        }
        long former = found.former().orElse(NEVER) < now + HOUR ? found.former().getAsLong() : NEVER;
        boolean isForgotten =
                !found.stored() && found.record().isEmpty() && term.previous().isPresent();
        if (isForgotten && former == NEVER && !schedule.isAnewEachTerm()) {
            actions.add(
                    new JobAction.Warn("counts as a new job, because no node has a record of it from the term before."
                            + " If it is not new, a tick may be lost, or a rate or a delay begins anew."));
        }
        if (schedule.isAnewEachTerm() || !before.schedule().equals(term.schedule())) {
            record = record.withDue(firstTick(record, former, now)).withRetryAt(NEVER);
        }
        record = byThisClock(record, now, actions);
        if (former != NEVER) {
            record = term.pass(record, former, Outcome.UNKNOWN, "a node of 0.2.0 had the key", actions);
        }
        long earlier = term.since() - 1;
        if (!complete && former == NEVER) {
            record = term.pass(record, earlier, Outcome.UNKNOWN, "no record of the term before", actions);
        } else if (before.ending() == Ending.PAUSED && schedule.kind() != Kind.DELAY) {
            record = term.pass(record, earlier, Outcome.SKIPPED, "the key was paused", actions);
        } else if (!term.spec().runsLateTicks()) {
            record = term.pass(record, earlier, Outcome.MISSED, "the job runs no late ticks", actions);
        }
        return record.by(term.token(), Ending.OPEN, term.schedule());
    }

    JobRecord withoutOpenRun(JobRecord record, long now, List<JobAction> actions) {
        RunRecord open = record.open().orElse(null);
        if (open == null) {
            return record;
        }
        RunRecord lost = Entries.ended(open, Outcome.LOST, NEVER, "its term ended first");
        actions.add(new JobAction.Account(lost));
        return record.withOpenAs(lost).withRetryAt(open.byHand() ? record.retryAt() : term.retryAt(lost, now));
    }

    /** A new job, or one with a changed schedule, has missed nothing. It repeats nothing either. */
    private long firstTick(JobRecord record, long former, long now) {
        Optional<RunRecord> last = record.lastRunOfATick();
        if (schedule.kind() == Kind.CALENDAR) {
            long start = record.schedule().isEmpty() && former != NEVER ? former : term.since();
            return ticks.after(
                    Math.max(start, last.map(run -> run.tick().toEpochMilli()).orElse(0L)));
        }
        if (schedule.isAnewEachTerm() || last.isEmpty()) {
            return now + schedule.initialDelay().toMillis();
        }
        Instant from = schedule.kind() == Kind.DELAY
                ? last.get().ended().orElse(last.get().tick())
                : last.get().tick();
        return Math.max(now, ticks.after(from.toEpochMilli()));
    }

    /** Handles a next tick that is further away than the schedule allows. Some clock is wrong then, or was. */
    JobRecord byThisClock(JobRecord record, long now, List<JobAction> actions) {
        long due = record.due();
        boolean isCalendar = schedule.kind() == Kind.CALENDAR;
        long expected = Math.max(
                ticks.after(now + MINUTE),
                now + MINUTE + schedule.initialDelay().toMillis());
        if (due == NEVER || due <= expected) {
            return record;
        }
        String what =
                "has its next tick at " + Instant.ofEpochMilli(due) + ", which is later than its schedule allows.";
        if (isCalendar && due <= ticks.after(now + FURTHEST_AHEAD)) {
            actions.add(new JobAction.Warn(
                    what + " It waits, so that no tick begins twice. Check the clocks of all nodes."));
            return record;
        }
        actions.add(new JobAction.Warn(what + " It goes on by this node's clock. Check the clocks of all nodes."));
        return record.withDue(ticks.after(now)).withRetryAt(NEVER);
    }
}

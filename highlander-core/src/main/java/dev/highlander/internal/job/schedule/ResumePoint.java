package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.record.JobRecord.NEVER;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.internal.job.schedule.JobTerm.Pause;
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
public class ResumePoint {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;

    /** A wrong time zone must not repeat ticks. Only a record that is further ahead than that is ignored. */
    private static final long FURTHEST_AHEAD = 26 * HOUR;

    private static final String NO_RECORD = "no earlier holder has left a record";

    private final JobTerm term;
    private final Ticks ticks;
    private final Schedule schedule;
    private final InstanceDelay instanceDelay;

    /**
     * The knowledge of a term about earlier ones.
     *
     * @param stored whether the record comes from a store, and not from other nodes
     * @param former the time up to which ticks have begun, if the previous term has stored only that and the job has no stored record
     * @param restored whether the store has loaded the record from a dump, so that later writes may be lost
     */
    public record Found(boolean stored, Optional<JobRecord> record, OptionalLong former, boolean restored) {}

    ResumePoint(JobTerm term) {
        this.term = term;
        this.ticks = term.ticks();
        this.schedule = term.spec().schedule();
        this.instanceDelay = new InstanceDelay(term);
    }

    /**
     * Whether the record shows every run that has begun. A term in between may have been one that keeps no records. It may also have been
     * that of a standby which got the key just as it stopped or made way for another node. That happens with lock files, seldom with SQL
     * tables, and on a store if the standby has more than eight keys or the server is slow. A term that only waited for a reservation does
     * not count, unless the key was freed before another process read it.
     */
    boolean isComplete(Found found) {
        JobRecord record = found.record().orElse(null);
        if (record == null) {
            return false;
        }
        if (found.restored()) {
            return record.term() == term.token();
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
        if (isOfFormerName(
                record)) { // the job may be another one that has taken the key, so it repeats no work of the old one
            record = record.withRetryAt(NEVER);
        }
        record = record.withName(term.spec().name());
        if (record.retryAt() != NEVER && !complete) {
            actions.add(new JobAction.Warn("is not retried, because another node may already have retried it."));
            record = record.withRetryAt(NEVER);
        }
        long former = found.former().orElse(NEVER) < now + HOUR ? found.former().getAsLong() : NEVER;
        boolean isForgotten =
                !found.stored() && found.record().isEmpty() && term.previous().isPresent();
        if (isForgotten && former == NEVER && !schedule.isAnewEachTerm()) {
            actions.add(
                    new JobAction.Warn(
                            "counts as a new job, because no node has a record of its earlier runs. If the job has in fact run before, it may miss a run, and a schedule with a fixed rate or delay starts over."));
        }
        if (schedule.isAnewEachTerm() || before.schedule().isEmpty()) {
            record = record.withDue(firstTick(record, Math.min(former, term.expected() - 1), now))
                    .withRetryAt(NEVER);
        } else if (!before.schedule().equals(term.schedule())) {
            record = rescheduled(record, complete, now, actions);
        } else if (hadLongerInitialDelay(record, now)) {
            record = record.withDue(instanceDelay.applies() ? firstTick(record, now, now) : ticks.after(now))
                    .withRetryAt(NEVER);
        } else if (instanceDelay.mayBePostponed(record)) {
            record = complete
                    ? withoutEarlierWait(record, found.stored(), now)
                    : withoutTickTakenBack(record, found.stored(), now, actions);
        }
        record = byThisClock(record, now, actions);
        if (former != NEVER) {
            record = term.pass(record, former, Outcome.UNKNOWN, NO_RECORD, actions);
        }
        long earlier = term.since() - 1;
        if (!complete && former == NEVER) {
            if (found.stored() && !found.restored()) { // a node that starts in a pause may leave a term without a write
                record = withoutPausedTicks(record, false, actions);
            }
            String why = found.restored() ? "its record comes from a dump" : NO_RECORD;
            record = term.pass(record, earlier, Outcome.UNKNOWN, why, actions);
        } else {
            record = withoutPausedTicks(record, true, actions);
        }
        if (!term.spec().runsLateTicks()) {
            Outcome outcome = instanceDelay.displacesTicks(now) ? Outcome.SKIPPED : Outcome.MISSED;
            record = term.pass(record, earlier, outcome, "the job runs no late ticks", actions);
        }
        return instanceDelay.postpone(record, now, actions).by(term.token(), Ending.OPEN, term.schedule());
    }

    boolean isOfFormerName(JobRecord record) {
        return !record.id().equals(JobRecord.idOf(term.key(), term.spec().name()));
    }

    JobRecord withoutOpenRun(JobRecord record, long now, List<JobAction> actions) {
        RunRecord open = record.open().orElse(null);
        if (open == null) {
            return record;
        }
        RunRecord lost = Entries.lost(open);
        actions.add(new JobAction.Account(lost));
        return record.withOpenAs(lost).withRetryAt(open.byHand() ? record.retryAt() : term.retryAt(lost, now));
    }

    /**
     * Takes back a tick and a retry that wait for the initial delay of an earlier holder. Without a store, the next holder may not hear of
     * that, and begin the postponed tick again. So a tick is then taken back only by a whole period or more, which makes it another tick.
     */
    JobRecord withoutEarlierWait(JobRecord record, boolean stored, long now) {
        long tick = Math.max(now, instanceDelay.originalTick(record, now));
        long retry = Math.max(now, instanceDelay.originalRetry(record, now));
        boolean isTakenBack = stored ? tick < record.due() : ticks.after(tick) <= record.due();
        JobRecord next = isTakenBack ? record.withDue(tick) : record;
        return record.retryAt() == NEVER ? next : next.withRetryAt(Math.min(record.retryAt(), retry));
    }

    /** A term whose writes the store has lost may have taken the postponed tick back, and begun it. */
    JobRecord withoutTickTakenBack(JobRecord record, boolean stored, long now, List<JobAction> actions) {
        long original = instanceDelay.originalTick(record, now);
        boolean mayHaveBegun = stored && term.previous().orElse(-1) != record.term() && original < term.since();
        boolean isSameTick = term.since() <= record.due() && record.due() < ticks.after(now);
        return mayHaveBegun && isSameTick
                ? term.account(record, Ticks.Span.of(original), Outcome.UNKNOWN, NO_RECORD, actions)
                        .withDue(ticks.after(record.due()))
                : record;
    }

    /** Only a holder that stops for a pause records it. If the key had none, this node must have seen the pause itself. */
    private Pause pauseAfter(JobRecord record, boolean complete) {
        Pause known = complete && record.ending() == Ending.PAUSED ? new Pause(0, NEVER) : term.pause();
        return new Pause(known.since(), Math.min(known.until(), term.since() - 1));
    }

    /** A tick that was due before the pause stays due, unless a later one is skipped. */
    JobRecord withoutPausedTicks(JobRecord record, boolean complete, List<JobAction> actions) {
        Pause pause = pauseAfter(record, complete);
        if (schedule.kind() == Kind.DELAY) { // its tick moves to the resume, or the pause would count as lateness
            boolean isInPause = pause.since() <= record.due() && record.due() < pause.until();
            return isInPause ? record.withDue(pause.until()) : record;
        }
        if (record.due() > pause.until()
                || ticks.from(record.due(), pause.until()).last() < pause.since()) {
            return record;
        }
        JobRecord next = complete
                ? term.pass(record, pause.since() - 1, Outcome.MISSED, "no node could begin it in time", actions)
                : term.pass(record, pause.since() - 1, Outcome.UNKNOWN, NO_RECORD, actions);
        return term.pass(next, pause.until(), Outcome.SKIPPED, "the key was paused", actions);
    }

    /**
     * A record has only the name of its old schedule, and the first tick that is owed. The new schedule counts from that tick, so
     * every tick that both have stays due. If no tick is owed, it counts from the beginning of this term.
     */
    JobRecord rescheduled(JobRecord record, boolean complete, long now, List<JobAction> actions) {
        long owed = record.due();
        long first = firstTick(record, owed - 1, now);
        if (owed > term.since() || first <= (schedule.kind() == Kind.CALENDAR ? owed : now)) {
            return record.withDue(first).withWaited(Math.min(record.waited(), now));
        }
        Pause pause = pauseAfter(record, complete);
        boolean wasPaused = pause.since() <= owed && owed <= pause.until();
        Outcome outcome = !complete ? Outcome.UNKNOWN : wasPaused ? Outcome.SKIPPED : Outcome.MISSED;
        return term.account(record, Ticks.Span.of(owed), outcome, "its schedule has changed", actions)
                .withDue(first);
    }

    /** The first tick of a new or changed schedule. A calendar counts from {@code start} if that is before this term. */
    private long firstTick(JobRecord record, long start, long now) {
        Optional<RunRecord> last = record.lastRunOfATick();
        if (schedule.kind() == Kind.CALENDAR) {
            long begun = last.map(run -> run.tick().toEpochMilli()).orElse(0L);
            return ticks.after(Math.max(Math.min(start, term.since()), begun));
        }
        if (schedule.isAnewEachTerm() || last.isEmpty()) {
            return now + schedule.initialDelay().toMillis();
        }
        Instant from = schedule.kind() == Kind.DELAY
                ? last.get().ended().orElse(last.get().tick())
                : last.get().tick();
        return Math.max(now, ticks.after(from.toEpochMilli()));
    }

    /** A record does not name its initial delay. But a clock that was ahead would also have left its times in the history. */
    private boolean hadLongerInitialDelay(JobRecord record, long now) {
        return schedule.kind() != Kind.CALENDAR
                && isTooFarAhead(record.due(), now)
                && record.history().stream()
                        .map(entry -> entry.ended().or(entry::began).orElse(entry.lastTick()))
                        .allMatch(time -> time.toEpochMilli() <= now + MINUTE);
    }

    private boolean isTooFarAhead(long due, long now) {
        long afterDelay = now + MINUTE + schedule.initialDelay().toMillis();
        return due != NEVER && due > Math.max(ticks.after(now + MINUTE), afterDelay);
    }

    /** Handles a next tick that is further away than the schedule allows. Some clock is wrong then, or was. */
    JobRecord byThisClock(JobRecord record, long now, List<JobAction> actions) {
        long due = record.due();
        boolean isCalendar = schedule.kind() == Kind.CALENDAR;
        if (!isTooFarAhead(due, now)) {
            return record;
        }
        String what = "has a record that is ahead of this node's clock, with the next tick at "
                + Instant.ofEpochMilli(due) + ".";
        if (isCalendar && due <= ticks.after(now + FURTHEST_AHEAD)) {
            actions.add(new JobAction.Warn(
                    what + " It waits until then, so that no run is repeated. Check the clocks of all nodes."));
            return record.withWaited(ticks.from(ticks.after(now), due - 1).last());
        }
        actions.add(new JobAction.Warn(what + " It follows this node's clock instead. Check the clocks of all nodes."));
        return instanceDelay.postpone(record.withDue(ticks.after(now)).withRetryAt(NEVER), now, actions);
    }
}

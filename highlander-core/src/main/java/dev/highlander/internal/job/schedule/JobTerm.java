package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.job.JobSpec;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule.Kind;
import dev.highlander.lock.Key;
import java.util.List;
import java.util.OptionalLong;

/**
 * The facts about one job in one term. Times and durations are in milliseconds.
 *
 * @param previous the token of the term just before, if it is certain
 * @param since the beginning of the term
 * @param late the grace plus the longest takeover
 * @param defaultCatchUp how late a calendar's tick may begin if its job sets no limit
 * @param lease a time within which a lost key is noticed; zero if a key can't be lost
 * @param answer how long other nodes may take to tell what they know
 * @param expected the next tick, as this node knew it before the term
 * @param opened when this node got the job, as a holder or a standby
 * @param pause the latest pause of the key that this node has seen
 */
public record JobTerm(
        Key key,
        JobSpec spec,
        String node,
        long token,
        OptionalLong previous,
        long since,
        long late,
        long defaultCatchUp,
        long lease,
        long answer,
        long expected,
        long opened,
        Pause pause) {
    /** The time for which a key was paused. {@code until} is {@link JobRecord#NEVER} while the pause lasts. */
    public record Pause(long since, long until) {
        public static final Pause NONE = new Pause(0, 0);
    }

    Ticks ticks() {
        return new Ticks(spec.schedule());
    }

    /** The name of the schedule, as a record has it. */
    String schedule() {
        return JobRecord.fitted(spec.schedule().toString());
    }

    /** How late a tick may begin. Without late ticks the default does not apply, because another scheduler may have done the work. */
    long latest() {
        return spec.hasCatchUp() || !spec.runsLateTicks() ? latestByHand() : Math.max(late, defaultCatchUp);
    }

    /** How late a run by hand may begin. */
    long latestByHand() {
        return Math.max(late, spec.catchUp().toMillis());
    }

    RunRecord begun(long tick, int attempt, boolean byHand, long now, String detail) {
        return Entries.begun(tick, attempt, byHand, node, token, now, Entries.withLimit(detail, spec.timeLimit()));
    }

    /** Accounts for the ticks up to and including {@code until} without running them. They end the retries of an earlier tick. */
    JobRecord pass(JobRecord record, long until, Outcome outcome, String why, List<JobAction> actions) {
        if (record.due() > until) {
            return record;
        }
        Ticks.Span span = ticks().from(record.due(), until);
        boolean isDelay = spec.schedule().kind() == Kind.DELAY;
        return account(record, isDelay ? Ticks.Span.of(span.first()) : span, outcome, why, actions)
                .withDue(ticks().after(span.last()))
                .withRetryAt(JobRecord.NEVER);
    }

    /** Enters ticks that do not run into the history and the log. */
    JobRecord account(JobRecord record, Ticks.Span span, Outcome outcome, String why, List<JobAction> actions) {
        RunRecord entry = Entries.notRun(span, outcome, false, node, token, why);
        actions.add(new JobAction.Account(entry));
        return record.with(entry);
    }

    /** Returns when to try {@code run} again, or {@link JobRecord#NEVER}. */
    long retryAt(RunRecord run, long now) {
        boolean again = run.outcome() != Outcome.SUCCEEDED
                && run.outcome() != Outcome.SKIPPED
                && !Entries.isStopped(run)
                && run.attempt() <= spec.retries();
        return again ? now + spec.retryPause().toMillis() : JobRecord.NEVER;
    }
}

package dev.highlander.internal.job;

import static dev.highlander.internal.job.JobRecord.NEVER;

import dev.highlander.internal.job.JobRecord.Ending;
import dev.highlander.internal.job.Takeover.Found;
import dev.highlander.job.JobSpec.Overlap;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one job runs during one term. Events and the wall clock go in, actions come out. Call {@link #step} after each event,
 * and at {@link #wakeAt}.
 *
 * <ul>
 *   <li>A run starts only after the record of its beginning is written. So a tick begins at most once.
 *   <li>A term writes the record as soon as it has read it. After that, no write of an earlier term can succeed.
 *   <li>Nothing begins until the previous run was seen to end, even if it has timed out.
 *   <li>Of several ticks that are due, only the latest runs. The others are accounted for.
 *   <li>A stopping term leaves the ticks that are due to its successor.
 * </ul>
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
class JobMachine {
    /** A long run holds up many ticks. They are accounted for in batches, which grow to this length. */
    private static final long LONGEST_BATCH = 60_000;

    private final JobTerm term;
    private final Takeover takeover;
    private final Ticks ticks;
    private final boolean isDelay;
    private final List<JobAction> actions = new ArrayList<>();

    private long readAt = 0;
    /** The end of the wait for a better record; {@link JobRecord#NEVER} before the first read. */
    private long patientUntil = NEVER;

    private @Nullable Found found;
    private @Nullable JobRecord record;
    private boolean dirty;
    private boolean writing;
    private boolean hasWritten;

    /** The record without the run that is about to begin, while that run waits for its write. */
    private @Nullable JobRecord beforeBegin;

    private @Nullable RunRecord running;
    private @Nullable Asked asked;
    private @Nullable Ending stopping;

    private boolean wasBlocked;
    /** The latest time at which a run kept this job from beginning. A tick is not late while it waits for a run. */
    private long blockedAt;

    private long accountAt;
    private long lastNow;

    private record Asked(long at, String by) {}

    JobMachine(JobTerm term) {
        this(term, new Takeover(term));
    }

    JobMachine(JobTerm term, Takeover takeover) {
        this.term = term;
        this.takeover = takeover;
        this.ticks = term.ticks();
        this.isDelay = term.spec().schedule().kind() == Kind.DELAY;
    }

    /** Answers a read. Without a store, also call this for each record that another node tells. */
    void found(Found what, long now) {
        if (record != null) {
            return;
        }
        patientUntil = Math.min(patientUntil, now + waitFor(what));
        if (now < patientUntil) {
            readAt = patientUntil;
        } else {
            readAt = NEVER;
            adopt(what, now);
        }
    }

    /**
     * The record of a later term means that this term is over, or that tokens have fallen. If the key is still held a lease later,
     * they have fallen.
     */
    long waitFor(Found what) {
        if (what.stored()) {
            return what.record().filter(this::isOfLaterTerm).isPresent() ? term.lease() : 0;
        }
        return takeover.isComplete(what) || term.spec().schedule().isAnewEachTerm() ? 0 : term.answer();
    }

    boolean isOfLaterTerm(JobRecord other) {
        return other.term() > term.token();
    }

    private void adopt(Found what, long now) {
        found = what;
        change(takeover.adopt(what, now, actions));
    }

    /** Answers a write. {@code mayBegin} is false if the table of 0.2.0 has refused the tick that waits for it. */
    void written(boolean mayBegin, long now) {
        writing = false;
        hasWritten = true;
        RunRecord run = beforeBegin == null ? null : present().open().orElseThrow();
        if (run == null) {
            return;
        }
        if (!mayBegin) {
            callOff(run, Outcome.UNKNOWN, "another node may have begun it");
        } else if (now - run.began().orElseThrow().toEpochMilli() > term.latest()) {
            callOff(run, Outcome.MISSED, "its record was written too late");
        } else {
            beforeBegin = null;
            running = run;
            accountAt = now;
            actions.add(new JobAction.Start(run));
        }
    }

    private void callOff(RunRecord run, Outcome outcome, String why) {
        Ticks.Span tick = Ticks.Span.of(run.tick().toEpochMilli());
        RunRecord entry = Entries.notRun(tick, outcome, run.byHand(), term.node(), term.token(), why);
        beforeBegin = null;
        actions.add(new JobAction.Account(entry));
        change(present().withOpenAs(entry));
    }

    /** Answers a write that found another record than the one it expected. */
    void conflict(Optional<JobRecord> stored, long now) {
        writing = false;
        RunRecord run = beforeBegin == null ? null : present().open().orElseThrow();
        if (stored.filter(this::isOfLaterTerm).isPresent()) {
            actions.add(new JobAction.Superseded(stored.get().term()));
            abandon();
            dirty = false;
        } else if (!hasWritten) { // a write of an earlier term has arrived late
            takeBackBegin();
            adopt(new Found(true, stored, Objects.requireNonNull(found).former()), now);
        } else {
            actions.add(new JobAction.Warn("had its record changed by somebody else. This node writes it again."));
            dirty = true;
            if (run != null
                    && !run.byHand()
                    && stored.filter(other -> hasPassed(other, run)).isPresent()) {
                callOff(run, Outcome.UNKNOWN, "another node may have begun it");
            }
        }
    }

    boolean hasPassed(JobRecord other, RunRecord run) {
        return other.term() != term.token() && other.due() > run.tick().toEpochMilli();
    }

    private void takeBackBegin() {
        JobRecord before = beforeBegin;
        if (before != null) {
            present().open().filter(RunRecord::byHand).ifPresent(run -> {
                asked = new Asked(run.tick().toEpochMilli(), run.detail());
            });
            beforeBegin = null;
            change(before);
        }
    }

    /** Reports that the run has reached its time limit. It has not ended. */
    void timedOut() {
        RunRecord run = running;
        if (run != null) {
            running = Entries.ended(run, Outcome.TIMED_OUT, NEVER, "");
            actions.add(new JobAction.Account(running));
            change(present().withOpenAs(running));
        }
    }

    void ended(Outcome outcome, String detail, long now) {
        RunRecord run = Objects.requireNonNull(running);
        boolean timedOut = run.outcome() == Outcome.TIMED_OUT;
        if (stopping == null) {
            skipOverlapping(run, now);
        }
        running = null;
        RunRecord entry = Entries.ended(run, timedOut ? Outcome.TIMED_OUT : outcome, now, timedOut ? "" : detail);
        if (!timedOut) {
            actions.add(new JobAction.Account(entry));
        }
        change(present().withOpenAs(entry));
        if (!run.byHand()) {
            change(present()
                    .withRetryAt(term.retryAt(entry, now))
                    .withDue(isDelay ? ticks.after(now) : present().due()));
        }
    }

    /** Asks for a run outside the schedule. {@code hasTurn} is as for {@link #step}. */
    ByHand runNow(String asker, boolean hasTurn, long now) {
        if (stopping != null) {
            return ByHand.NOT_HERE;
        }
        if (asked != null) {
            return ByHand.ALREADY_WAITS;
        }
        asked = new Asked(now, "asked by " + asker);
        return isBusy() || !hasTurn ? ByHand.WAITS : ByHand.BEGINS;
    }

    /** Begins an orderly stop. A run whose record is being written still starts. */
    void stop(boolean paused, long now) {
        RunRecord run = running;
        if (stopping == null && run != null) {
            skipOverlapping(run, now);
        }
        stopping = paused ? Ending.PAUSED : Ending.STOPPED;
    }

    /** Ends the term at once. Nothing starts any more. */
    void abandon() {
        stopping = stopping == null ? Ending.STOPPED : stopping;
        takeBackBegin();
        readAt = NEVER;
    }

    /** Returns all actions that are due. {@code hasTurn} is false while another job of the group is busy, or the key is uncertain. */
    List<JobAction> step(boolean hasTurn, long now) {
        if (now >= readAt) {
            readAt = NEVER;
            actions.add(new JobAction.Read());
        }
        if (record != null) {
            if (stopping != null) {
                close(stopping);
            } else if (beforeBegin == null) {
                plan(hasTurn, now);
            }
            if (dirty && !writing) {
                dirty = false;
                writing = true;
                actions.add(new JobAction.Write(
                        present(),
                        beforeBegin == null ? Optional.empty() : present().open()));
            }
        }
        List<JobAction> due = List.copyOf(actions);
        actions.clear();
        return due;
    }

    private void close(Ending how) {
        Asked request = asked;
        if (request != null && beforeBegin == null) {
            asked = null;
            Ticks.Span tick = Ticks.Span.of(request.at);
            RunRecord entry =
                    Entries.notRun(tick, Outcome.MISSED, true, term.node(), term.token(), "its term ended first");
            actions.add(new JobAction.Account(entry));
            change(present().with(entry));
        }
        if (!isBusy() && present().ending() != how) {
            boolean isNews = dirty
                    || how == Ending.PAUSED
                    || !Objects.requireNonNull(found).stored();
            change(present().by(term.token(), how, term.schedule()));
            dirty = isNews;
        }
    }

    private void plan(boolean hasTurn, long now) {
        if (now < lastNow) {
            record = takeover.byThisClock(present(), now, actions);
        }
        lastNow = now;
        blockedAt = wasBlocked ? now : blockedAt;
        RunRecord run = running;
        if (run == null) {
            dropStale(now);
        } else if (now >= accountAt && skipOverlapping(run, now)) {
            accountAt = now
                    + Math.min(LONGEST_BATCH, now - run.began().orElseThrow().toEpochMilli());
        }
        wasBlocked = run != null || !hasTurn;
        if (mayBegin()) {
            beginNext(now);
        }
    }

    boolean mayBegin() {
        return !wasBlocked && !writing;
    }

    /** Accounts for the ticks that {@code run} has displaced. Returns whether there were any. */
    private boolean skipOverlapping(RunRecord run, long now) {
        if (isDelay || present().due() > now) {
            return false;
        }
        boolean waits = term.spec().overlap() == Overlap.WAIT
                || run.byHand()
                || run.attempt() > 1
                || run.tick().toEpochMilli() < term.since();
        return pass(waits ? latestTick(now) - 1 : now, Outcome.SKIPPED, "an earlier run had not ended");
    }

    /** Leaves at most one tick due, and drops a tick or a retry that is too late. A delay has no time that it could miss. */
    private void dropStale(long now) {
        if (!isDelay && present().due() <= now) {
            long latest = latestTick(now);
            if (wasBlocked) {
                pass(latest - 1, Outcome.SKIPPED, "an earlier run had not ended");
            }
            pass(isTooLate(latest, now) ? latest : latest - 1, Outcome.MISSED, "no node could begin it in time");
        }
        if (present().retryAt() <= now && isTooLate(present().retryAt(), now)) {
            actions.add(new JobAction.Warn("is not retried, because no node could do that in time."));
            change(present().withRetryAt(NEVER));
        }
    }

    boolean isTooLate(long time, long now) {
        return now - Math.max(time, blockedAt) > term.latest();
    }

    private long latestTick(long now) {
        return ticks.from(present().due(), now).last();
    }

    private boolean pass(long until, Outcome outcome, String why) {
        if (present().due() > until) {
            return false;
        }
        change(takeover.pass(present(), until, outcome, why, actions));
        return true;
    }

    private void beginNext(long now) {
        JobRecord before = present();
        Asked request = asked;
        long due = before.due();
        if (request != null && request.at < due) {
            asked = null;
            begin(before, request.at, 1, true, request.by, now);
        } else if (due <= now) {
            begin(before.withDue(ticks.after(isDelay ? now : due)).withRetryAt(NEVER), due, 1, false, "", now);
        } else if (before.retryAt() <= now) {
            change(before.withRetryAt(NEVER));
            before.history().stream()
                    .filter(each -> !each.byHand() && each.attempt() > 0)
                    .findFirst()
                    .ifPresent(last -> {
                        begin(present(), last.tick().toEpochMilli(), last.attempt() + 1, false, "", now);
                        beforeBegin = before;
                    });
        }
    }

    private void begin(JobRecord next, long tick, int attempt, boolean byHand, String detail, long now) {
        beforeBegin = present();
        change(next.with(Entries.begun(tick, attempt, byHand, term.node(), term.token(), now, detail)));
    }

    private void change(JobRecord next) {
        record = next;
        dirty = true;
    }

    private JobRecord present() {
        return Objects.requireNonNull(record);
    }

    /** The time of the next {@link #step}, if no event comes first. */
    long wakeAt() {
        JobRecord known = record;
        if (known == null || stopping != null || beforeBegin != null) {
            return readAt;
        }
        long tick = known.due() > lastNow ? known.due() : isDelay ? NEVER : ticks.after(known.due());
        if (running != null) {
            return isDelay ? NEVER : Math.max(tick, accountAt);
        }
        return Math.min(tick, known.retryAt() > lastNow ? known.retryAt() : NEVER);
    }

    /** Whether a run goes on or is about to start. Other jobs of the group must wait then. */
    boolean isBusy() {
        return running != null || beforeBegin != null;
    }

    /** The time since which this job wants to begin. Jobs of a group take their turns in this order. */
    long wantsSince() {
        JobRecord known = record;
        long scheduled = known == null ? NEVER : Math.min(known.due(), known.retryAt());
        return asked == null ? scheduled : Math.min(scheduled, asked.at);
    }

    /** Whether an orderly stop has nothing left to do. */
    boolean isDone() {
        return stopping != null && record != null && !isBusy() && !writing && !dirty;
    }

    /** The record as this term knows it, written or not. Empty until it has been read. */
    Optional<JobRecord> record() {
        return Optional.ofNullable(record);
    }
}

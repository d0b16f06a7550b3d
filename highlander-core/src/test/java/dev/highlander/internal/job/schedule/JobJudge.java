package dev.highlander.internal.job.schedule;

import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static dev.highlander.job.RunRecord.Outcome.MISSED;
import static dev.highlander.job.RunRecord.Outcome.SKIPPED;
import static dev.highlander.job.RunRecord.Outcome.SUCCEEDED;
import static dev.highlander.job.RunRecord.Outcome.UNKNOWN;

import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.schedule.JobSim.Job;
import dev.highlander.internal.job.schedule.JobSim.Mode;
import dev.highlander.internal.job.schedule.JobSim.Text;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule.Kind;
import dev.highlander.lock.Messages;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Sees what really happens in a {@link JobSim}, and compares it with the promises, the records and the log. */
final class JobJudge {
    /** How often each outcome was logged. */
    final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);

    private final JobSim sim;
    private final Map<Job, Facts> facts = new HashMap<>();
    private final Map<String, SimulatedTerm> runningByGroup = new HashMap<>();
    private final Map<String, Long> freeSinceByGroup = new HashMap<>();

    /** When a listed job last waited for a place. */
    private long listWaitedAt;

    private record Try(long tick, int attempt, boolean byHand) {
        static Try of(RunRecord run) {
            return new Try(run.tick().toEpochMilli(), run.attempt(), run.byHand());
        }
    }

    private static final class Facts {
        final NavigableSet<Long> begun = new TreeSet<>();
        final Map<Try, Outcome> tries = new HashMap<>();
        final Set<Try> recorded = new HashSet<>();
        final Set<Try> toStop = new HashSet<>();
        final Set<Try> recordedStops = new HashSet<>();
        final Set<Try> stopped = new HashSet<>();
        /** The entries of the records for each tick, also after it has left their history. */
        final NavigableMap<Long, Outcome> accounts = new TreeMap<>();
        /** The next ticks of all records that were read. */
        final NavigableSet<Long> planned = new TreeSet<>();
        /** The planned ticks that have begun, at their time or less than a period before it. */
        final Set<Long> begunAsPlanned = new HashSet<>();

        long lastBegin;
        boolean ranRenamed;
        JobRecord stored;
    }

    JobJudge(JobSim sim) {
        this.sim = sim;
    }

    private Facts of(Job job) {
        return facts.computeIfAbsent(job, any -> new Facts());
    }

    private void check(boolean holds, Job job, String broken, long tick) {
        if (!holds) {
            sim.check(false, job.spec + " " + broken + " (" + Instant.ofEpochMilli(tick) + ")");
        }
    }

    void beginsWithoutRecord(Job job, long tick) {
        begins(job, new Try(tick, 1, false));
    }

    private void begins(Job job, Try begun) {
        boolean isFirst = of(job).tries.put(begun, Outcome.RUNNING) == null;
        boolean isOfAWrongClock = begun.tick > sim.now + 2 * JobSim.SKEW;
        check(isFirst || isOfAWrongClock, job, "begins a tick twice", begun.tick);
        of(job).begun.add(begun.tick);
        of(job).lastBegin = sim.now;
    }

    void begins(Job job, RunRecord run, SimulatedTerm term) {
        long tick = run.tick().toEpochMilli();
        check(term.isHeld(), job, "begins without the key", tick);
        check(!sim.mode.hasStore() || of(job).recorded.contains(Try.of(run)), job, "begins unrecorded", tick);
        if (sim.isHolder(term)) {
            check(runningByGroup.put(job.group(), term) == null, job, "overlaps with another run", tick);
        }
        if (run.byHand()) {
            return;
        }
        if (sim.mode.hasInitialDelay()) {
            checkDelays(job, run, term);
        }
        begins(job, Try.of(run));
        boolean isRenamed = term.version == SimulatedRename.Version.RENAMED;
        check(run.attempt() == 1 || !isRenamed || of(job).ranRenamed, job, "retries a run of its former name", tick);
        of(job).ranRenamed = isRenamed;
        check(run.attempt() <= job.spec.retries() + 1, job, "is tried too often", tick);
        check(!of(job).stopped.contains(new Try(tick, run.attempt() - 1, false)), job, "retries a stopped run", tick);
        if (run.attempt() == 1 && sim.mode != Mode.WRONG_CLOCKS) {
            check(tick <= term.node.clock(), job, "begins early", tick);
            check(job.spec.runsLateTicks() || tick >= term.since, job, "runs a late tick against its setting", tick);
            long waited = Math.max(tick, freeSinceByGroup.getOrDefault(job.group(), 0L));
            waited = job.isListed ? Math.max(waited, listWaitedAt) : waited;
            long unnoticed = !sim.mode.hasFaults() ? 0 : sim.mode.hasSkew() ? 3 * JobSim.SKEW : JobSim.LEASE;
            long limit = Math.max(JobSim.LATE, job.spec.catchUp().toMillis()) + unnoticed;
            boolean wasPaused = sim.pause.since() <= tick && tick <= sim.pause.until();
            check(job.is(Kind.DELAY) || !wasPaused, job, "runs a tick of a pause", tick);
            check(job.is(Kind.DELAY) || staysOwed(job) || sim.now - waited <= limit, job, "begins too late", tick);
        }
    }

    private void checkDelays(Job job, RunRecord run, SimulatedTerm term) {
        long tick = run.tick().toEpochMilli();
        Facts known = of(job);
        check(term.node.clock() >= term.node.opened + JobSim.INITIAL_DELAY, job, "ignores its initial delay", tick);
        if (run.attempt() > 1) {
            long pause = job.spec.retryPause().toMillis() - 2 * JobSim.SKEW;
            check(sim.now - known.lastBegin >= pause, job, "retries before its pause", tick);
            return;
        }
        Set<Long> sameTick = known.planned.subSet(tick, job.after(tick));
        check(Collections.disjoint(sameTick, known.begunAsPlanned), job, "begins a postponed tick twice", tick);
        known.begunAsPlanned.addAll(sameTick);
        if (sim.mode == Mode.DEPLOYMENTS && !known.begun.isEmpty()) { // a lost record may shift the schedule
            check(tick >= job.after(known.begun.last()), job, "begins before its original time", tick);
        }
    }

    private static boolean staysOwed(Job job) {
        return job.is(Kind.RATE) && job.spec.runsLateTicks();
    }

    void asksToStop(Job job, RunRecord run) {
        of(job).toStop.add(Try.of(run));
    }

    void stops(Job job, RunRecord run) {
        Try stopped = Try.of(run);
        check(of(job).toStop.contains(stopped), job, "stops another run", stopped.tick);
        check(of(job).recordedStops.contains(stopped), job, "stops unrecorded", stopped.tick);
        of(job).stopped.add(stopped);
    }

    void ends(Job job, RunRecord run, Outcome outcome, SimulatedTerm term) {
        of(job).tries.put(Try.of(run), outcome);
        runningByGroup.remove(job.group(), term);
        freeSinceByGroup.put(job.group(), sim.now);
    }

    /** The term has lost its key. The lock service answers for its runs from now on. */
    void forgetRunsOf(SimulatedTerm term) {
        runningByGroup.keySet().forEach(group -> freeSinceByGroup.put(group, sim.now));
        runningByGroup.values().removeIf(term::equals);
    }

    void logged(Job job, RunRecord entry, long clock) {
        outcomes.merge(entry.outcome(), entry.ticks(), Long::sum);
        long first = entry.tick().toEpochMilli();
        long last = entry.lastTick().toEpochMilli();
        if (entry.byHand() || entry.attempt() > 0) {
            return;
        }
        check(sim.mode != Mode.BY_HAND, job, "loses a tick to a run by hand", first);
        if (entry.outcome() == MISSED && staysOwed(job) && sim.mode != Mode.WRONG_CLOCKS) {
            check(job.after(last) <= clock, job, "drops an overdue rate", last);
        }
        if (!sim.mode.hasFaults()) {
            boolean isReplaced = entry.outcome() == MISSED && job.after(last) <= clock;
            check(entry.outcome() == SKIPPED || isReplaced, job, "loses a tick in an orderly stop", last);
        }
        if (entry.outcome() != UNKNOWN && sim.mode != Mode.ZOMBIES && sim.mode != Mode.WRONG_CLOCKS) {
            boolean isTrue = of(job).begun.subSet(first, true, last, true).isEmpty();
            check(isTrue, job, "is logged as " + entry.outcome() + " for a tick that has begun", first);
        }
    }

    void waitsForPlace() {
        listWaitedAt = sim.now;
    }

    /** {@code readTerm} has written the record that was read, and {@code storedWait} is the last wait that earlier terms have stored. */
    void loggedOfListed(Job job, RunRecord entry, long readTerm, long storedWait) {
        long last = entry.lastTick().toEpochMilli();
        if (entry.outcome() == UNKNOWN) {
            check(readTerm < sim.unrecordedTerm, job, "loses a tick to a term that did not list it", last);
        } else if (entry.outcome() == MISSED
                && !entry.byHand()
                && job.spec.runsLateTicks()
                && job.after(last) > sim.now) {
            check(
                    last > storedWait || sim.now - storedWait > JobSim.LATE,
                    job,
                    "drops a tick that waited for its turn",
                    last);
        }
    }

    void told(Job job, JobRecord record) {
        if (!sim.mode.hasFaults()) { // no text is lost, so the nodes are as good as a store
            stored(job, record);
        }
    }

    /** Sends a record through its text. */
    Optional<JobRecord> read(Job job, Text written) {
        JobRecord meant = written.record();
        if (meant == null) {
            return Optional.empty();
        }
        String text = new SharedRecord("", written.stamp(), meant.content()).text();
        JobRecord record = JobRecord.parse(text).orElseThrow();
        List<RunRecord> history = record.history();
        check(text.length() <= Messages.MAX_LENGTH, job, "has a record that is too long", sim.now);
        check(meant.history().size() <= JobRecord.MAX_ENTRIES, job, "has too many entries", sim.now);
        boolean survives = record.due() == meant.due()
                && record.retryAt() == meant.retryAt()
                && record.waited() == meant.waited()
                && record.term() == meant.term()
                && record.ending() == meant.ending()
                && record.owed() == meant.owed()
                && record.lastSuccess().equals(meant.lastSuccess())
                && record.open().equals(meant.open())
                && meant.history().containsAll(history);
        check(survives, job, "has a record that changes on its way through a text", sim.now);
        of(job).planned.add(record.due());
        return Optional.of(record);
    }

    void stored(Job job, JobRecord record) {
        List<RunRecord> history = record.history();
        record.open().ifPresent(run -> of(job).recorded.add(Try.of(run)));
        record.open()
                .filter(Entries::isStopped)
                .ifPresent(run -> of(job).recordedStops.add(Try.of(run)));
        check(history.stream().filter(RunRecord::isOpen).count() <= 1, job, "has two open runs", sim.now);
        for (RunRecord run : history) {
            if (!run.byHand() && (run.outcome() == SUCCEEDED || run.outcome() == FAILED)) {
                Try ended = Try.of(run);
                boolean isTrue = of(job).tries.get(ended) == run.outcome() || sim.mode == Mode.WRONG_CLOCKS;
                check(isTrue, job, "has a wrong outcome", ended.tick);
            }
        }
        if (sim.mode == Mode.STORE || sim.mode == Mode.DUMPS || sim.mode == Mode.CROWDED) {
            checkRetry(job, of(job).stored, record);
            of(job).stored = record;
        }
        if (sim.mode != Mode.WRONG_CLOCKS && sim.mode != Mode.LISTED_WITH_LOST_TERMS && !sim.mode.hasDumps()) {
            account(job, record);
        }
    }

    /** Within a term, only its beginning or the next tick ends a retry. */
    private void checkRetry(Job job, JobRecord before, JobRecord after) {
        boolean isPending = before != null
                && before.retryAt() != JobRecord.NEVER
                && before.term() == after.term()
                && before.due() == after.due()
                && after.lastRunOfATick().isPresent()
                && before.lastRunOfATick().equals(after.lastRunOfATick());
        check(
                !isPending || !job.spec.runsLateTicks() || after.retryAt() != JobRecord.NEVER,
                job,
                "drops a retry",
                sim.now);
    }

    private void account(Job job, JobRecord record) {
        NavigableMap<Long, Outcome> accounts = of(job).accounts;
        accounts.tailMap(record.due(), true).clear(); // a beginning was taken back
        long newer = record.due();
        for (RunRecord entry : record.history()) {
            if (entry.byHand() || entry.attempt() > 1) {
                continue;
            }
            long tick = entry.tick().toEpochMilli();
            long last = entry.lastTick().toEpochMilli();
            check(last < newer, job, "has two entries for one tick", last);
            newer = tick;
            if (job.isListed && job.is(Kind.DELAY) && entry.ticks() > 1) {
                continue; // each return to the list may leave out one tick of a delay, at any distance from the last
            }
            for (long count = 1; count <= entry.ticks(); count++, tick = job.after(tick)) {
                check((count == entry.ticks()) == (tick == last), job, "has miscounted its ticks", tick);
                Outcome before = accounts.put(tick, entry.outcome());
                boolean wasOpen = before == null || before == Outcome.RUNNING || before == Outcome.TIMED_OUT;
                check(
                        wasOpen || before == entry.outcome(),
                        job,
                        "has changed its account of a tick from " + before + " to " + entry.outcome(),
                        tick);
            }
        }
    }

    void atTheEnd(long calm) {
        for (Job job : sim.jobs) {
            Facts known = of(job);
            check(known.lastBegin > calm, job, "does not run although the faults have ended", known.lastBegin);
            known.accounts.forEach((tick, outcome) -> {
                boolean neverBegan = outcome == MISSED || outcome == SKIPPED;
                check(
                        !neverBegan || !known.begun.contains(tick),
                        job,
                        "has a tick as " + outcome + " that began",
                        tick);
                Long next = known.accounts.higherKey(tick);
                boolean mayMove = job.is(Kind.DELAY) || sim.mode.hasInitialDelay();
                boolean isNext = next == null || mayMove || next == job.after(tick);
                check(isNext, job, "has no account of the tick after", tick);
            });
        }
    }
}

package dev.highlander.internal.verdict;

import static dev.highlander.internal.verdict.Concern.Level.NOTE;
import static dev.highlander.internal.verdict.Concern.Level.PROBLEM;
import static dev.highlander.internal.verdict.Concern.Level.WARNING;

import dev.highlander.internal.job.record.Acknowledgement;
import dev.highlander.internal.job.record.CommandRuns;
import dev.highlander.internal.job.record.Entries;
import dev.highlander.internal.job.record.FailedRuns;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Stall;
import dev.highlander.internal.job.request.History;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.verdict.Concern.Code;
import dev.highlander.internal.verdict.Reading.Gap;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides the state and the concerns of one job. */
final class JobRules {
    private static final Set<KeyState> AWAITS_NODE = Set.of(KeyState.HELD, KeyState.SILENT, KeyState.WANTED);
    private static final String AWAITS_START =
            "The job can't start until a node has taken its key. For the cause, see the other entries about this key, or the log of a waiting node.";
    private static final String RUNS_AGAIN = "A new run is under way, so wait for its outcome.";
    private static final String AT_REST = "The job is paused, so you can leave this until you want to resume the job.";

    private final JobStatus job;
    private final KeyFacts facts;
    private final KeyState ofKey;
    private final Reading reading;
    private final boolean runsAgain;

    /** Names the job in a finding, unless it is named like its key. */
    private final String of;

    JobRules(JobStatus job, KeyFacts facts, KeyState ofKey, Reading reading) {
        this.job = job;
        this.facts = facts;
        this.ofKey = ofKey;
        this.reading = reading;
        // A drain drops a waiting manual run while an older run goes on, whose outcome then settles nothing.
        runsAgain = ofKey == KeyState.RUNNING
                && job.history().stream()
                        .takeWhile(run -> !Entries.isResult(run))
                        .anyMatch(run -> run.isOpen() && !Entries.isToldToEnd(run));
        of = job.name().equals(job.key().toString()) ? "" : " of " + job.name();
    }

    /** A job has the {@code shared} concerns of its key too. */
    KeyVerdict.Job verdict(List<Concern> shared, ReservationRules reservation) {
        List<Concern> concerns = new ArrayList<>();
        if (!reading.lacks(Gap.Part.JOBS)) { // or each job would repeat that gap
            recordProblem()
                    .ifPresent(why ->
                            concerns.add(WARNING.of(Code.JOB_RECORD, "The record of a job has a problem.", why)));
        }
        Optional<RunRecord> last = Entries.lastResult(job.history());
        boolean hasNode = ofKey != KeyState.GONE;
        boolean rests = facts.isPaused() || (!hasNode && hasUnseenPause());
        boolean isRetried = hasNode && last.filter(this::isRetried).isPresent();
        Optional<String> excuse = Acknowledgement.find(job, reading.keyRecords())
                .map(known -> "Acknowledged by " + known.asker() + ".")
                .or(() -> Optional.of(AT_REST).filter(_ -> rests))
                .or(() -> Optional.of("A retry is pending or running.").filter(_ -> isRetried));
        last.flatMap(this::ofRun)
                .map(found -> excuse.map(why -> found.with(NOTE, why)).orElse(found))
                .ifPresent(concerns::add);
        boolean hasFailed = last.filter(FailedRuns::hasFailed).isPresent();
        if (!rests) {
            Optional<Concern> unattended = hasNode ? Optional.empty() : withoutNode();
            unattended
                    .or(() -> lateness(hasFailed && !isRetried).map(reservation::explain))
                    .ifPresent(concerns::add);
        }
        if (!facts.holders().isEmpty() && facts.file.isEmpty() && reading.isOnNoNode(job)) {
            String remedy = "No node has this job any more. If it was renamed or removed, use " + command("forget")
                    + ". Otherwise deploy it again.";
            concerns.replaceAll(found -> found.with(NOTE, remedy));
        }
        if (reading.waitingManualRuns().contains(JobRecord.idOf(job.key(), job.name()))) {
            concerns.add(
                    NOTE.of(
                            Code.RUN_WAITING,
                            "A manual run" + of + " is waiting for its turn.",
                            "It begins after the run in progress. It is dropped if the key leaves its node first, as in a drain."));
        }
        concerns.addAll(0, shared);
        Concern.dropNote(concerns, Code.NO_NODE, Code.JOB_WITHOUT_NODE);
        KeyState own = job.running().isPresent() ? KeyState.RUNNING : hasFailed ? KeyState.FAILED : KeyState.IDLE;
        return new KeyVerdict.Job(job, ofKey == KeyState.RUNNING || ofKey == KeyState.IDLE ? own : ofKey, concerns);
    }

    /** Refused rows are the problem of a reader too, but have a concern of their own. */
    private Optional<String> recordProblem() {
        Optional<String> refusal =
                reading.lists().markOf(job.key()).flatMap(mark -> mark.refusal().sentence());
        return job.problem().filter(why -> !refusal.equals(Optional.of(why)));
    }

    private String command(String verb) {
        return Concern.command(
                verb, of.isEmpty() && facts.jobs.size() == 1 ? "" : " --job " + Sentences.word(job.name()));
    }

    /** No node can start a command that cron starts. */
    private String runNow() {
        if (!CommandRuns.isScheduled(job.schedule())) {
            return "run its command again";
        }
        return facts.holders().isEmpty() || ofKey == KeyState.SILENT
                ? "run the job again once a node has it"
                : "run the job now with " + command("start");
    }

    private String ifNeeded() {
        return runsAgain ? RUNS_AGAIN : "Check whether the work of that run was done. If not, " + runNow() + ".";
    }

    /**
     * Whether the pause that has stopped a job may still last, although the reading shows none for its key. If the lock service stores no
     * pauses, only the record knows of it. And only a running agent can say which shared key a job follows.
     */
    private boolean hasUnseenPause() {
        return reading.endedByPause().contains(JobRecord.idOf(job.key(), job.name()))
                && (!reading.storesPauses() || reading.mayHavePausedSharedKey());
    }

    /** Also looks at the tick itself, because a record says "paused" even after a resume, until a node replaces it. */
    private Optional<Concern> withoutNode() {
        return job.next()
                .filter(tick -> job.overdue() || tick.plus(History.SLACK).isBefore(reading.at()))
                .map(_ -> PROBLEM.of(
                        Code.JOB_WITHOUT_NODE,
                        "The next run" + of + " is overdue, and no node has the job.",
                        "Start a node that has it, or read in its log why it does not start. If the job should not run, use "
                                + Concern.command("pause", "") + " or " + command("forget") + "."));
    }

    /**
     * Whether a retry of {@code last} is pending or running, and the tick before it has not failed. Without the second condition, the
     * retries of each new tick would hide a lasting failure.
     */
    private boolean isRetried(RunRecord last) {
        boolean hasTryLeft = reading.pendingRetries().contains(JobRecord.idOf(job.key(), job.name()))
                || job.running()
                        .filter(run -> run.attempt() > Math.max(1, last.attempt()))
                        .isPresent();
        Optional<RunRecord> before = job.history().stream()
                .filter(run -> run.tick().isBefore(last.tick()) && run.outcome() != Outcome.SKIPPED)
                .findFirst();
        return hasTryLeft && before.filter(FailedRuns::hasFailed).isEmpty();
    }

    private Optional<Concern> lateness(boolean hasFailed) {
        Optional<RunRecord> toldToEnd = job.running().filter(Entries::isToldToEnd);
        if (toldToEnd.isPresent()) {
            return toldToEnd.map(run -> PROBLEM.of(
                    Code.RUN_STUCK,
                    "A run" + of + " goes on after its " + (Entries.isStopped(run) ? "stop" : "time limit")
                            + ". No later run of the job can begin until this one ends.",
                    "If the run does not end soon, restart " + run.node()
                            + ". Change the job so that it ends when it is told to stop."));
        }
        Optional<Stall> stall = Stall.of(job, reading.at(), reading.keyRecords());
        String usual = job.running()
                .map(run -> "Check the run on " + run.node() + ". If it hangs, use " + command("stop")
                        + ". If this duration is normal, give the job a time limit.")
                .orElse(
                        AWAITS_NODE.contains(ofKey)
                                ? AWAITS_START
                                : "Check that a node has this job, and that no other job of its key hangs. If it was removed, use "
                                        + command("forget") + ".");
        // No tick begins until it is recorded, and a run whose end can't be recorded seems to hang.
        String remedy = recordProblem().filter(_ -> job.stored()).orElse(usual);
        if (stall.equals(Optional.of(Stall.HANGS))) {
            return Optional.of(PROBLEM.of(Code.RUN_HANGS, "A run" + of + " hangs.", remedy));
        } else if (job.overdue()) {
            return Optional.of(PROBLEM.of(Code.RUN_OVERDUE, "The next run" + of + " is overdue.", remedy));
        }
        return stall.filter(_ -> !hasFailed)
                .map(_ -> PROBLEM.of(Code.NO_SUCCESS, "No run" + of + " has succeeded for over an hour.", ifNeeded()));
    }

    /** A tick in the wait of a very first start is unknown, because the node can't tell that it is the first. */
    private boolean isNew() {
        return job.lastSuccess().isEmpty()
                && job.history().stream().filter(Entries::isResult).count() == 1;
    }

    private Optional<Concern> ofRun(RunRecord run) {
        String detail = run.detail().isEmpty() ? "." : ": " + run.detail() + ".";
        String last = "The last run" + of;
        String ifNeeded = ifNeeded();
        String fix =
                runsAgain ? RUNS_AGAIN : "Fix the cause and " + runNow() + ", or use " + command("acknowledge") + ".";
        return Optional.ofNullable(
                switch (run.outcome()) {
                    case RUNNING, SUCCEEDED, SKIPPED -> null;
                    case FAILED ->
                        PROBLEM.of(
                                Code.RUN_FAILED,
                                last + " failed" + detail,
                                Entries.reportsInvalidRow(run)
                                        ? "Correct the row. This problem ends when the list is next read."
                                        : KeyRules.readFailure(facts) + ". " + fix);
                    case TIMED_OUT ->
                        PROBLEM.of(
                                Code.RUN_TIMED_OUT,
                                last + " timed out.",
                                KeyRules.readFailure(facts) + ". If this duration is normal, raise its time limit. "
                                        + fix);
                    case MISSED ->
                        PROBLEM.of(
                                Code.RUN_MISSED,
                                "The last " + (run.byHand() ? "manual" : "scheduled") + " run" + of + " was missed"
                                        + detail,
                                ifNeeded);
                    case LOST -> WARNING.of(Code.RUN_LOST, last + " was lost" + detail, ifNeeded);
                    case UNKNOWN ->
                        isNew()
                                ? NOTE.of(
                                        Code.RUN_UNKNOWN,
                                        "A scheduled run" + of
                                                + " was due before the job's first start, and may not have run.",
                                        ifNeeded)
                                : WARNING.of(
                                        Code.RUN_UNKNOWN,
                                        "It is unknown whether the last scheduled run" + of + " took place.",
                                        ifNeeded);
                });
    }
}

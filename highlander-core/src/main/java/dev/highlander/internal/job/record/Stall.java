package dev.highlander.internal.job.record;

import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** The ways in which a job goes without a success for too long. The critical alert and the verdict share this rule. */
public enum Stall {
    /** A run has lasted over an hour, longer than its time limit, and twice as long as any success in its history. */
    HANGS("A run hangs."),
    /** A tick was due over an hour ago, and no run has succeeded since. */
    NOT_SUCCEEDED("No run has succeeded for over an hour.");

    public static final Duration TIMEOUT = Duration.ofHours(1);

    public final String sentence;

    Stall(String sentence) {
        this.sentence = sentence;
    }

    /**
     * Judges a job whose key is not paused. A job without a schedule owes no run, so it never stalls.
     *
     * @param keyRecords may have an {@link Acknowledgement}, which excuses the missing success but not a run that hangs
     */
    public static Optional<Stall> of(JobStatus job, Instant now, Map<String, String> keyRecords) {
        if (job.schedule().isEmpty() || job.schedule().equals(AgentRecords.REMOVED)) {
            return Optional.empty();
        }
        if (job.running().filter(run -> now.isAfter(latestEnd(job, run))).isPresent()) {
            return Optional.of(HANGS);
        }
        return job.unsuccessfulSince()
                .filter(tick -> now.isAfter(tick.plus(TIMEOUT)))
                .filter(tick -> job.running().filter(run -> worksOn(run, tick)).isEmpty())
                .filter(_ -> !isExcused(job, keyRecords))
                .map(_ -> NOT_SUCCEEDED);
    }

    /** An overdue tick is a new problem, which nobody has acknowledged. */
    private static boolean isExcused(JobStatus job, Map<String, String> keyRecords) {
        return !job.overdue() && Acknowledgement.find(job, keyRecords).isPresent();
    }

    private static Instant latestEnd(JobStatus job, RunRecord run) {
        long millis = job.history().stream()
                .filter(each -> each.outcome() == Outcome.SUCCEEDED)
                .mapToLong(each -> 2 * Entries.millisOf(each))
                .reduce(Math.max(TIMEOUT.toMillis(), Entries.limitMillisOf(run)), Math::max);
        return run.began().orElseThrow().plusMillis(millis);
    }

    /** A try that begins after the job has stalled does not count, or each retry would end the alert for a moment. */
    private static boolean worksOn(RunRecord run, Instant tick) {
        boolean isFirstTry = run.tick().equals(tick) && run.attempt() == 1;
        return run.outcome() == Outcome.RUNNING
                && (isFirstTry || run.began().orElseThrow().isBefore(tick.plus(TIMEOUT)));
    }
}

package dev.highlander.internal.job.record;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds in a job's history its last failure, and where it keeps failing. */
public final class FailedRuns {

    public static final int IN_A_ROW = 3;

    private FailedRuns() {}

    /** A record keeps this run, however many entries follow. */
    public static Optional<RunRecord> last(List<RunRecord> history) {
        return history.stream().filter(FailedRuns::hasFailedOrWasStopped).findFirst();
    }

    /**
     * Whether {@code run} can be the last failure. An operator's stop counts, because it stands in for a time limit. Other lost runs do
     * not, or each restart of a node could replace the output of a real failure.
     */
    public static boolean hasFailedOrWasStopped(RunRecord run) {
        return hasFailed(run) || (run.outcome() == Outcome.LOST && Entries.isStopped(run));
    }

    /** Whether the job keeps failing in the term with {@code token}. */
    public static boolean inTerm(JobRecord record, long token) {
        return keepsFailing(record, run -> run.token() == token);
    }

    /** The nodes whose latest runs have failed. */
    public static Stream<String> nodes(JobRecord record) {
        return record.history().stream()
                .filter(FailedRuns::hasFailed)
                .map(RunRecord::node)
                .distinct()
                .filter(node -> keepsFailing(record, run -> run.node().equals(node)));
    }

    private static boolean keepsFailing(JobRecord record, Predicate<RunRecord> among) {
        long failures = record.history().stream()
                .filter(among)
                .takeWhile(run -> run.outcome() != Outcome.SUCCEEDED)
                .filter(FailedRuns::hasFailed)
                .count();
        return failures >= IN_A_ROW;
    }

    public static boolean hasFailed(RunRecord run) {
        return run.outcome() == Outcome.FAILED || run.outcome() == Outcome.TIMED_OUT;
    }
}

package dev.highlander.internal.job.record;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;

/**
 * An outcome that this node has recorded.
 *
 * @param isNew false if the entry was recorded earlier, and only the end of its retries is new
 * @param isGivenUp whether the entry is a failure, and no try is left
 */
public record Notice(RunRecord entry, boolean isNew, boolean isGivenUp) {
    /** A job's task implements this to get the notices of its job. */
    public interface Listener {
        /** Runs on the agenda of the jobs, before the job's next run starts. It must not block. */
        void recorded(Notice notice);
    }

    public boolean isFailure() {
        return isFailure(entry.outcome());
    }

    static boolean isFailure(Outcome outcome) {
        return switch (outcome) {
            case FAILED, TIMED_OUT, LOST, MISSED -> true;
            case RUNNING, SUCCEEDED, SKIPPED, UNKNOWN -> false;
        };
    }
}

package dev.highlander.internal.job.record;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;

/**
 * An outcome that this node has recorded, or that of its own run if it can't record that in time.
 *
 * @param isNew false if the entry has had a notice already, and only {@code isGivenUp} is new
 * @param isGivenUp whether the entry is a failure, and no try is left
 */
public record Notice(RunRecord entry, boolean isNew, boolean isGivenUp) {
    /** A job's task implements this to hear of its job. The methods run on the agenda of the jobs, and must not block. */
    public interface Listener {
        /** The notice of a run comes before the job's next run starts. */
        void noticed(Notice notice);

        void suspected(Suspicion suspicion);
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

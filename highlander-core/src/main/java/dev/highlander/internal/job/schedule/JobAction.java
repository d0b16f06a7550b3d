package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.job.RunRecord;
import java.util.Optional;

/** An order of a {@link JobMachine} to its runner. */
public sealed interface JobAction {
    /** Read the record, and answer with {@link JobMachine#found}. */
    record Read() implements JobAction {}

    /**
     * Write the record, unless it has changed since it was last read or written. Keep trying until that is certain, and then answer
     * with {@link JobMachine#written} or {@link JobMachine#conflict}.
     *
     * @param begins the run that waits for this write
     */
    record Write(JobRecord record, Optional<RunRecord> begins) implements JobAction {}

    /** Start the task, and answer with {@link JobMachine#ended}. */
    record Start(RunRecord run) implements JobAction {}

    /** Stop the present run as at its time limit. The record already says who has asked for that. */
    record Stop(RunRecord run) implements JobAction {}

    /** Log and count an outcome. */
    record Account(RunRecord entry) implements JobAction {}

    /** Log a warning. The text follows the name of the job. */
    record Warn(String text) implements JobAction {}

    /** End this term, because a later one has written the record. */
    record Superseded(long by) implements JobAction {}
}

package dev.highlander.internal.job;

import dev.highlander.Request;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.time.Time;
import java.util.List;
import java.util.function.Predicate;

/** Warns of a new job that may be an old one under another name. Used within the work of {@link JobStorage}. */
final class GoneJobs {
    /** How long after a new job the list of stored jobs is reused, so that an application with many new jobs reads it only once. */
    private static final long FRESH_NANOS = 10_000_000_000L;

    private final Time time;
    private final Predicate<String> isOpen;
    private List<JobRecord> others = List.of();
    private long freshUntil = Long.MIN_VALUE;

    /** {@code isOpen} tells by its id whether this node has a job. */
    GoneJobs(Time time, Predicate<String> isOpen) {
        this.time = time;
        this.isOpen = isOpen;
    }

    /** Warns of each record under the key of the new {@code job} that belongs to no job of this node. */
    void warnBeside(OpenJob job, JobRecords store) {
        if (time.nanos() >= freshUntil) {
            try {
                others = JobRecord.allIn(store.readAll());
            } catch (LocksUnavailableException e) { // the job itself needs only its own record
                JobLog.warn(
                        job.label(), "is new, and Highlander can't check whether it was renamed. " + e.getMessage());
            }
        }
        freshUntil = Time.plus(time.nanos(), FRESH_NANOS);
        for (JobRecord other : others) {
            if (RunRequestHandler.isSame(other.key(), job.key()) && !isOpen.test(other.id())) {
                JobLog.warn(
                        job.label(),
                        "is new, and its key still has the saved state of the job " + other.name()
                                + ", and this node has no job of that name. If the job was renamed, it may repeat or miss a run."
                                + " Remove the old record with: highlander "
                                + Request.forget(other.key(), other.name()));
            }
        }
    }
}

package dev.highlander.internal.access;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Locks;
import java.util.List;
import java.util.Optional;

/**
 * The {@link JobRecords} of a lock service that needs no table for its keys, which is Postgres. Their first use may create a table and
 * open a connection, so they need to know who uses them.
 */
public interface OptionalRecords {
    static Optional<OptionalRecords> of(Locks locks) {
        return locks.jobRecords() instanceof OptionalRecords records ? Optional.of(records) : Optional.empty();
    }

    /** The same records for a history or a request, which must create nothing by default, because the node may have no job. */
    JobRecords ifPresent();

    /** The place for the copy of the pauses. It exists if the records do, but no reader of jobs sees it. */
    JobRecords pauses();

    /** Replaces the problems of that copy among the {@linkplain Locks#problems problems of the node}. */
    void warnOfPauses(List<Problem> problems);

    /** Makes this node use existing tables in spite of a connection limit, as the manual says of an agent. */
    void belongToAgent();
}

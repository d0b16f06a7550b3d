package dev.highlander.internal.job.request;

import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Locks;
import java.util.function.Function;

/** The way to the records of jobs, for a node or for a visitor. */
interface RecordAccess {
    <T> T use(Function<JobRecords, T> work) throws InterruptedException;

    static RecordAccess of(Locks locks) {
        return new RecordAccess() {
            @Override
            public <T> T use(Function<JobRecords, T> work) {
                return work.apply(locks.jobRecords());
            }
        };
    }
}

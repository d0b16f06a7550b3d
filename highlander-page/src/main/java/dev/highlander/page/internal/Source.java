package dev.highlander.page.internal;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Status;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Access;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The lock service behind a page. Methods may block, and throw {@link LocksUnavailableException} or
 * {@link UnsupportedOperationException} with a remedy. Requests and output are asked for on other threads than readings.
 */
public interface Source {
    /** Opens the access for a series of readings. The caller closes it. */
    Access open() throws InterruptedException;

    Reading read(Access access) throws InterruptedException;

    Receipt request(Request request) throws InterruptedException;

    /** The last output of a command, or the last exception of a job. */
    Optional<LastOutput> output(Key key, String job) throws InterruptedException;

    /** The connection of the node that serves the page, if that is a node. Other nodes can't see a node that is refused. */
    Optional<Locks> own();

    /**
     * The state of a namespace at one moment.
     *
     * @param storesRuns whether the lock service stores the records of jobs
     * @param declared the keys that should run
     * @param refusing the agents that have refused their job files
     */
    record Reading(
            Status status,
            List<JobStatus> jobs,
            boolean storesRuns,
            Map<Key, Declared> declared,
            LivingNodes nodes,
            List<ClaimsMessage> claims,
            List<String> refusing) {}

    /**
     * A key that should run.
     *
     * @param unheld its state while no node holds it
     * @param findings sentences about its troubles on single nodes
     */
    record Declared(Picture.State unheld, List<String> findings) {
        static final Declared PLAIN = new Declared(Picture.State.WANTED, List.of());
    }
}

package dev.highlander.page.internal;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Access;
import java.util.List;
import java.util.Optional;

/**
 * The lock service behind a page. Methods may block, and throw {@link LocksUnavailableException} or
 * {@link UnsupportedOperationException} with a remedy. Requests and output are asked for on other threads than readings.
 *
 * <p>The command line keeps three connections on Redis, and two clients on MongoDB. A source never keeps a connection that may come from
 * the application's pool.
 */
public interface Source {
    /** Opens the access for a series of readings. The caller closes it. */
    Access open() throws InterruptedException;

    Receipt request(Request request) throws InterruptedException;

    /** The last output of a command, or the last exception of a job. */
    Optional<LastOutput> output(Key key, String job) throws InterruptedException;

    /** The output of a command's last failure. Empty for Java code, whose {@link #output} is always that of a failure. */
    default Optional<LastOutput> failure(Key key) throws InterruptedException {
        return output(LastOutput.placeOfFailure(key), key.toString());
    }

    /** The connection of the node that serves the page, if that is a node. Other nodes can't see a node that is refused. */
    Optional<Locks> own();

    /** The jobs of that node, if the access is its own. */
    default List<JobStatus> ownJobs() {
        return List.of();
    }
}

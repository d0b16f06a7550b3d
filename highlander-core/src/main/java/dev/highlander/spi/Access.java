package dev.highlander.spi;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Notes;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The way to the keys, notes, job records and messages of one namespace. The status, the history, requests and the page all use it,
 * in a node and in a {@linkplain LockService#visit() visitor}. No lock depends on it.
 *
 * <p>Each part connects at its first use, so a role that may only read still gets a status. An access may keep its connections until
 * it is closed, and must then replace one that has failed since its last use.
 *
 * <p>One thread uses an access at a time. Calls block, and throw {@link LocksUnavailableException} if the lock service can't be asked.
 * The defaults describe a lock service that has only keys, so override the method of each other part that the nodes have.
 */
public interface Access extends AutoCloseable {
    /**
     * Returns the directory of keys, without connecting. Reading it throws {@link UnsupportedOperationException} if the lock service
     * can't list its keys. The directory still works after {@link #close}, but then keeps no connection.
     */
    KeyDirectory keys();

    /** Reads all {@linkplain Notes notes}, by their ids. Empty if the lock service has no place for them. */
    default Optional<Map<String, String>> notes() throws InterruptedException {
        return Optional.empty();
    }

    /**
     * Lets {@code work} use the records of jobs, and the {@linkplain OutputStore#beside output beside them}, until it returns. A visitor
     * uses their table if it exists, even if its own settings do not ask for one or it may only read there. It never creates the table.
     */
    default <T> T withJobRecords(Function<JobRecords, T> work) throws InterruptedException {
        return work.apply(JobRecords.none(new Problem(
                "JOBS_NOT_STORED",
                "This lock service stores no records of jobs.",
                "Use a database as the lock service to store them.")));
    }

    /**
     * Lets {@code exchange} send messages to the nodes and write notes, until it returns. It may use the other parts meanwhile.
     *
     * @throws UnsupportedOperationException if the nodes have no {@link Locks#messages()}
     */
    default <T> T withMessages(LockService.Visit<T> exchange) throws InterruptedException {
        throw Visitors.noMessages();
    }

    /**
     * Whether all drains and pauses are known to be in the notes, because sending a message takes the same kind of right as storing a
     * note. If so, the status is read without asking the nodes.
     */
    default boolean storesAllRequests() {
        return false;
    }

    /** The node that this access belongs to. Empty for a visitor. */
    default Optional<Locks> node() {
        return Optional.empty();
    }

    /** Closes the connections that this access has kept. Those of a node stay open. */
    @Override
    default void close() {}
}

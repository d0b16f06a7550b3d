package dev.highlander.lock;

import dev.highlander.time.Time;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A lock service: at most one claim of a key is granted at a time, in all the processes that share it.
 *
 * <p>Only {@link #close()} blocks. No method throws because of an outage: an outage is a {@link Condition}. All methods
 * may be called from any thread. Instants are {@link Time#nanos()} of {@link #time()}.
 */
public interface Locks extends AutoCloseable {
    /**
     * Queues a claim for {@code key}; it stays queued, through losses and outages, until it is withdrawn.
     *
     * <p>Several claims of one key, in one process or in many, exclude each other. So do claims of keys that only look alike:
     * those of one {@linkplain Key#normal() normal form}.
     *
     * @throws IllegalStateException when this service is closed
     */
    Claim claim(Key key, Claimant claimant);

    /**
     * Finds the present holder of {@code key}, as far as it is known. Completes exceptionally while the service is
     * unreachable.
     */
    CompletionStage<Optional<Holder>> holder(Key key);

    /** The promises of this service. */
    Guarantee guarantee();

    /** Whether this service grants claims at the moment, and what is wrong if it does not. */
    Condition condition();

    /** All present problems, beginning with that of the {@link #condition()}. A service that is ready may have several warnings. */
    default List<Condition.Problem> problems() {
        return condition().problem().stream().toList();
    }

    /**
     * Whether a refusal may end although nobody changes a setting, as that of a server which is full. At its start, the command line
     * waits for such a refusal to end, and gives up at any other. False by default.
     */
    default boolean mayPass(Condition.Problem refusal) {
        return false;
    }

    /**
     * Calls {@code listener} for each change of {@link #condition()} or {@link #problems()}, on the service's thread. The listener
     * must return at once.
     *
     * @return the subscription; close it to stop listening
     */
    Subscription listen(Consumer<Condition> listener);

    /**
     * Calls {@code listener} for each confirmed check, on the service's thread. The listener must return at once. The
     * default never calls it, which suits a service whose holds can't be lost.
     *
     * @return the subscription; close it to stop listening
     */
    default Subscription listenToChecks(Consumer<Check> listener) {
        return () -> {};
    }

    /**
     * The channel for short texts to other nodes. Empty by default, for a service that can't send any.
     * {@link dev.highlander.Highlander#locate} then finds the holder of a key, but not its address.
     */
    default Optional<Messages> messages() {
        return Optional.empty();
    }

    /**
     * The store of texts for nodes that start later. Empty by default, for a service that stores nothing. A
     * {@linkplain dev.highlander.Request#drain drain} then ends with the process of its node.
     */
    default Optional<Notes> notes() {
        return Optional.empty();
    }

    /**
     * The store of the records of jobs. By default there is none, and nodes tell each other by {@link #messages()} what has run.
     */
    default JobRecords jobRecords() {
        return JobRecords.none(new Condition.Problem(
                "JOBS_NOT_STORED",
                "This lock service stores no records of jobs.",
                "Use a database as the lock service to store them."));
    }

    /** Lists the holder and the standbys of each key. Empty by default, for a service that can't list its keys. */
    default Optional<KeyDirectory> keyDirectory() {
        return Optional.empty();
    }

    /** The node on whose behalf these locks claim keys. */
    Node node();

    /** The clocks of this service. */
    Time time();

    /**
     * Withdraws all claims and ends the service; idempotent.
     *
     * <p>A hold that was never released, because its child ignores its kill, is kept until the process ends. So is the
     * connection or file that it needs.
     *
     * @throws StuckChildException when there is such a hold
     */
    @Override
    void close();
}

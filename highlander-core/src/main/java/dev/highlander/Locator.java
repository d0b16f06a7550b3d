package dev.highlander;

import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Follows a key from node to node, until it is closed. Methods may be called from any thread.
 *
 * <pre>{@code
 * try (Locator relay = highlander.locate("mail-relay")) {
 *     URI address = relay.await(where -> where.isRunning() && where.address().isPresent(), Duration.ofSeconds(30))
 *             .flatMap(Location::address)
 *             .orElseThrow();
 * }
 * }</pre>
 */
public interface Locator extends AutoCloseable {
    Key key();

    /** The present location. Returns at once. */
    Location location();

    /**
     * Waits for a location that matches {@code wanted}, such as {@code Location::isRunning}.
     *
     * @return the matching location; empty if none came within {@code max}, or if the locator was closed
     */
    Optional<Location> await(Predicate<? super Location> wanted, Duration max) throws InterruptedException;

    /**
     * Asks the nodes again now. Call this when the address doesn't answer. Otherwise the location is checked every few
     * seconds.
     */
    void refresh();

    /**
     * Calls {@code listener} with each new location, in order and on a listener thread.
     *
     * @return the subscription; close it to stop listening
     */
    Subscription listen(Consumer<? super Location> listener);

    /** Stops following the key. The location keeps its last value. */
    @Override
    void close();
}

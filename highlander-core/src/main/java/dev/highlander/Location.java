package dev.highlander;

import dev.highlander.internal.location.LocationMessage;
import dev.highlander.internal.request.Requester;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** The place where a key's child runs, as far as one node knows at one moment. A hint for callers, not a lock. */
public interface Location {
    /**
     * Asks the nodes once who has {@code key}. Blocks until the holder answers.
     *
     * @return empty if no node answers within {@code timeout}: the key is free, or its holder runs an earlier version
     * @deprecated This was public for the command line only. Use {@link Highlander#locate(Key)}.
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // callers must not inline an internal class
    static Optional<Location> ask(Messages nodes, Key key, Duration timeout) throws InterruptedException {
        return Requester.locate(nodes, key, timeout);
    }

    /**
     * Reads an address as {@link Highlander#address} takes it.
     *
     * @throws IllegalArgumentException if the text is not such an address
     */
    static URI parseAddress(String text) {
        try {
            return LocationMessage.checkedAddress(new URI(text));
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "The address is not a URL: " + e.getReason() + ". Write it like http://10.0.0.5:8080.", e);
        }
    }

    Key key();

    /**
     * Whether this node knows the key's holder, or knows that the key is free. False at first, and while the lock
     * service is unreachable.
     */
    boolean isKnown();

    /** The name of the holder; empty if the key is free or its holder is unknown. */
    Optional<String> node();

    /**
     * Whether the child is up on the holder. False while the holder settles, starts the child or stops it. Also false
     * if the holder runs an earlier version, which does not report this.
     */
    boolean isRunning();

    /** The address of the child, if it or its node has {@linkplain Highlander#address published} one. */
    Optional<URI> address();

    /** The fencing token of the term, once it is known. */
    OptionalLong token();

    /** The beginning of the term, by the wall clock of its node. */
    Optional<Instant> since();
}

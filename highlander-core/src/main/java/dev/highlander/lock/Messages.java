package dev.highlander.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Short texts between the nodes that share a lock service. Only programs that may claim keys there can send them.
 *
 * <p>Texts are hints. A text may get lost, so a sender that needs an answer has to ask again. No lock depends on them.
 */
public interface Messages {
    /** The maximum length of a text, in characters. */
    int MAX_LENGTH = 4000;

    /**
     * Sends {@code text} to all nodes of the namespace, this one included. Returns at once, from any thread. Texts of one node
     * arrive in their order. While the lock service can't be reached, and once it is closed, texts are lost.
     *
     * @param text printable ASCII characters, at most {@value #MAX_LENGTH}
     * @throws IllegalArgumentException if the text breaks these rules
     */
    void send(String text);

    /**
     * Calls {@code listener} with each text that arrives, on the service's thread and never within {@link #send}. The listener
     * must return at once.
     *
     * @return the subscription; close it to stop listening
     */
    Subscription listen(Consumer<String> listener);

    /**
     * How long a healthy node may take to answer a text. Empty by default: requests then wait five seconds for answers.
     *
     * <p>If this time is known and the service stores no {@link Notes}, a node that has connected starts no child until
     * another node has told it the pauses, or until this time has passed.
     */
    default Optional<Duration> answerTime() {
        return Optional.empty();
    }

    /**
     * Finds the login that sent the text which the calling listener is handling, such as "the role anna". Empty by default,
     * and if it is unknown. Call this only within a listener, and only for rare texts, because it may cost a query.
     */
    default CompletionStage<Optional<String>> sender() {
        return CompletableFuture.completedStage(Optional.empty());
    }
}

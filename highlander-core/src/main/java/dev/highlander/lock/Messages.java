package dev.highlander.lock;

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
}

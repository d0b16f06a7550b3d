package dev.highlander.spi;

import dev.highlander.lock.Listeners;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import java.util.function.Consumer;

/** The messages of a lock service. This class checks texts and keeps the listeners; the service carries the texts. */
public final class MessageBoard implements Messages {
    private final Consumer<String> sender;
    private final Runnable whenHeard;
    private final Listeners<String> listeners = new Listeners<>();

    /** {@code sender} gets each text to send, on any thread, and returns at once. */
    public MessageBoard(Consumer<String> sender) {
        this(sender, () -> {});
    }

    /**
     * Makes the board of a service that has to fetch texts. {@code whenHeard} runs, on any thread, when a listener is
     * added.
     */
    public MessageBoard(Consumer<String> sender, Runnable whenHeard) {
        this.sender = sender;
        this.whenHeard = whenHeard;
    }

    @Override
    public void send(String text) {
        check(text);
        sender.accept(text);
    }

    static void check(String text) {
        if (text.isEmpty() || text.length() > MAX_LENGTH || !text.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw new IllegalArgumentException("A text of " + text.length() + " characters can't be sent. Use 1 to "
                    + MAX_LENGTH + " printable ASCII characters.");
        }
    }

    @Override
    public Subscription listen(Consumer<String> listener) {
        Subscription subscription = listeners.listen(listener);
        whenHeard.run();
        return subscription;
    }

    public boolean isHeard() {
        return listeners.areThere();
    }

    /** Passes a received text to the listeners. Call this on the service's thread. */
    public void arrived(String text) {
        listeners.tell(text);
    }
}

package dev.highlander.spi;

import dev.highlander.lock.Listeners;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The messages of a lock service. This class checks texts and keeps the listeners; the service carries the texts. */
public final class MessageBoard implements Messages {
    private final Consumer<String> sender;
    private final Runnable whenHeard;
    private final Optional<Duration> answerTime;
    private final Listeners<String> listeners = new Listeners<>();
    /** Finds the sender of the text that the listeners are handling. Used on the service's thread. */
    private Supplier<CompletionStage<Optional<String>>> login = Messages.super::sender;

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
        this.answerTime = Optional.empty();
    }

    /** Makes the board of a service that knows its {@link #answerTime()}. */
    public MessageBoard(Consumer<String> sender, Runnable whenHeard, Duration answerTime) {
        this.sender = sender;
        this.whenHeard = whenHeard;
        this.answerTime = Optional.of(answerTime);
    }

    @Override
    public Optional<Duration> answerTime() {
        return answerTime;
    }

    @Override
    public CompletionStage<Optional<String>> sender() {
        return login.get();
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
        arrived(text, Messages.super::sender);
    }

    /** Like {@link #arrived(String)}, for a service that can find out the {@link #sender()}. */
    public void arrived(String text, Supplier<CompletionStage<Optional<String>>> from) {
        login = from;
        listeners.tell(text);
    }
}

package dev.highlander.spi;

import dev.highlander.lock.Listeners;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The notes of a lock service. This class checks notes and keeps the listeners; the service stores the notes. */
public final class NoteBoard implements Notes {
    private final Store store;
    private final Runnable whenHeard;
    private final Listeners<Map<String, String>> listeners = new Listeners<>();

    /** The methods of {@link Notes} that a lock service implements, with checked arguments. All return at once, on any thread. */
    public interface Store {
        /** See {@link Notes#keep}. */
        CompletionStage<Boolean> keep(String id, String text);

        /** See {@link Notes#replace}. */
        CompletionStage<Boolean> replace(String id, String expected, String text);

        /** See {@link Notes#load}. Call {@link NoteBoard#read} with the notes before the result completes. */
        CompletionStage<Optional<Map<String, String>>> load();
    }

    /**
     * {@code whenHeard} runs when a listener is added, on any thread, and must return at once. The service must then call
     * {@link #read} before it grants any later claim.
     */
    public NoteBoard(Store store, Runnable whenHeard) {
        this.store = store;
        this.whenHeard = whenHeard;
    }

    @Override
    public CompletionStage<Boolean> keep(String id, String text) {
        return store.keep(UUID.fromString(id).toString(), checked(text));
    }

    @Override
    public CompletionStage<Boolean> replace(String id, String expected, String text) {
        return store.replace(UUID.fromString(id).toString(), expected, checked(text));
    }

    /** Refuses an id that is not a UUID in its usual form, and a text that can't be stored. This suits records of jobs too. */
    public static void check(String id, String text) {
        if (!UUID.fromString(id).toString().equals(id)) {
            throw new IllegalArgumentException(
                    "The id \"" + id + "\" is not a UUID in its usual form. Use UUID.toString().");
        }
        var _ = checked(text);
    }

    private static String checked(String text) {
        if (!text.isEmpty()) {
            MessageBoard.check(text);
        }
        return text;
    }

    @Override
    public CompletionStage<Optional<Map<String, String>>> load() {
        return store.load();
    }

    @Override
    public Subscription listen(Consumer<Map<String, String>> listener) {
        Subscription subscription = listeners.listen(listener);
        whenHeard.run();
        return subscription;
    }

    /** Passes all existing notes to the listeners. Call this on the service's thread. */
    public void read(Map<String, String> all) {
        listeners.tell(Map.copyOf(all));
    }
}

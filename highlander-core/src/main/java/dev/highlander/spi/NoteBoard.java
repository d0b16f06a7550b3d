package dev.highlander.spi;

import dev.highlander.lock.Listeners;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The notes of a lock service. This class checks notes and keeps the listeners; the service stores the notes. */
public final class NoteBoard implements Notes {
    private final BiFunction<String, String, CompletionStage<Boolean>> keeper;
    private final Runnable whenHeard;
    private final Listeners<Map<String, String>> listeners = new Listeners<>();

    /**
     * {@code keeper} stores a text under its id. {@code whenHeard} runs when a listener is added. The service must then call
     * {@link #read} before it grants any later claim. Both callbacks may run on any thread, and must return at once.
     */
    public NoteBoard(BiFunction<String, String, CompletionStage<Boolean>> keeper, Runnable whenHeard) {
        this.keeper = keeper;
        this.whenHeard = whenHeard;
    }

    @Override
    public CompletionStage<Boolean> keep(String id, String text) {
        if (!text.isEmpty()) {
            MessageBoard.check(text);
        }
        return keeper.apply(UUID.fromString(id).toString(), text);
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

package dev.highlander.internal.shared;

import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Notes that answer at once, for one thread. A rival can act between a writer's read and its write. */
public class NotesInMemory implements Notes {
    private final Map<String, String> notes = new TreeMap<>();
    private Runnable rival = () -> {};

    public Map<String, String> all() {
        return new TreeMap<>(notes);
    }

    /** Runs {@code rival} once, at the start of the next {@link #replace}. */
    public void beforeNextWrite(Runnable rival) {
        this.rival = rival;
    }

    @Override
    public CompletionStage<Boolean> keep(String id, String text) {
        notes.compute(id, (name, earlier) -> text.isEmpty() ? null : text);
        return CompletableFuture.completedStage(true);
    }

    @Override
    public CompletionStage<Boolean> replace(String id, String expected, String text) {
        Runnable first = rival;
        rival = () -> {};
        first.run();
        return isStill(id, expected) ? keep(id, text) : CompletableFuture.completedStage(false);
    }

    protected boolean isStill(String id, String expected) {
        return notes.getOrDefault(id, "").equals(expected);
    }

    @Override
    public CompletionStage<Optional<Map<String, String>>> load() {
        return CompletableFuture.completedStage(Optional.of(all()));
    }

    @Override
    public Subscription listen(Consumer<Map<String, String>> listener) {
        throw new UnsupportedOperationException();
    }
}

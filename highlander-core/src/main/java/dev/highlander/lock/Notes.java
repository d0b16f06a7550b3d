package dev.highlander.lock;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Short texts that a lock service keeps for its nodes, also for those that start later. No lock depends on them. */
public interface Notes {
    /**
     * Keeps {@code text} under {@code id}, replacing any earlier text. An empty text removes the note.
     *
     * @param id a UUID, as text
     * @param text printable ASCII characters, at most {@value Messages#MAX_LENGTH}
     * @return whether the service has a place for notes, such as a table; completes exceptionally if the service can't be reached
     * @throws IllegalArgumentException if {@code id} or {@code text} breaks these rules
     */
    CompletionStage<Boolean> keep(String id, String text);

    /**
     * Like {@link #keep}, but only if the note is still {@code expected}. An empty text stands for no note. Of several
     * callers that expect the same text, at most one succeeds.
     *
     * <p>The default does not compare, so the last of several concurrent writers wins.
     *
     * @return false if the note is another one; completes with a {@link LocksUnavailableException} that names a remedy if
     *     the note can't be written, or if that is uncertain
     */
    default CompletionStage<Boolean> replace(String id, String expected, String text) {
        return keep(id, text).thenApply(kept -> {
            if (!kept) {
                throw new UnsupportedOperationException("This lock service can't store drains and pauses.");
            }
            return true;
        });
    }

    /**
     * Reads all notes, by their ids. The result includes every write that had completed before this call. A service that
     * overrides this method passes the notes to all {@linkplain #listen listeners} first, in the order of its reads.
     *
     * @return empty if the service has no place for notes; completes with a {@link LocksUnavailableException} that names a
     *     remedy if they can't be read. Notes that can't be read never count as absent
     */
    default CompletionStage<Optional<Map<String, String>>> load() {
        CompletableFuture<Optional<Map<String, String>>> loaded = new CompletableFuture<>();
        Subscription subscription = listen(notes -> loaded.complete(Optional.of(notes)));
        return loaded.whenComplete((_, _) -> subscription.close());
    }

    /**
     * Calls {@code listener} with all notes, by their ids: now, and after each outage. Claims that are made after this
     * call are granted only after the listener has received the notes. The listener runs on the service's thread, and
     * must return at once.
     *
     * @return the subscription; close it to stop listening
     */
    Subscription listen(Consumer<Map<String, String>> listener);
}

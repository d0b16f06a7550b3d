package dev.highlander.lock;

import java.util.Map;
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
     * Calls {@code listener} with all notes, by their ids: now, and after each outage. Claims that are made after this
     * call are granted only after the listener has received the notes. The listener runs on the service's thread, and
     * must return at once.
     *
     * @return the subscription; close it to stop listening
     */
    Subscription listen(Consumer<Map<String, String>> listener);
}

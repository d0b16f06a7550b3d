package dev.highlander.internal.shared;

import dev.highlander.internal.thread.FutureFailures;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Notes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps records as the notes of a lock service. Each write compares the note first, so its versions rise even if writers race.
 *
 * <p>All methods block. They throw {@link LocksUnavailableException} if the notes can't be read or written.
 *
 * @param ids makes the id of each write
 */
public record StoredRequests(Notes notes, Supplier<String> ids) {
    private static final long TIMEOUT_SECONDS = 20;
    private static final int MAX_ATTEMPTS = 50;

    public StoredRequests(Notes notes) {
        this(notes, () -> UUID.randomUUID().toString());
    }

    public static List<SharedRecord> recordsIn(Map<String, String> notes) {
        return notes.entrySet().stream()
                .map(note -> SharedRecord.of(note.getKey(), note.getValue()))
                .toList();
    }

    /** Reads all notes. Empty if the lock service has no place for them. */
    public Optional<Map<String, String>> read() throws InterruptedException {
        return await(notes.load());
    }

    /**
     * Writes a record, with a version above those of all stored records.
     *
     * @param known the highest version that the writer knows from elsewhere
     * @throws LocksUnavailableException also if the note has a token, because nodes would prefer it to any request
     * @throws UnsupportedOperationException if the lock service has no place for notes
     */
    public SharedRecord write(String name, String content, long known) throws InterruptedException {
        String id = ids.get();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Map<String, String> all = read().orElseThrow(UnsupportedOperationException::new);
            String expected = all.getOrDefault(name, "");
            if (SharedRecord.of(name, expected).stamp().token() > 0) {
                throw new LocksUnavailableException(
                        "The note " + name
                                + " has a fencing token, so a drain or pause can't overwrite it. Delete that note.",
                        null);
            }
            long version = Math.max(known, SharedRecord.highestVersion(recordsIn(all)));
            SharedRecord next = new SharedRecord(name, Stamp.above(version, 0, id), content);
            if (await(notes.replace(name, expected, next.text()))) {
                return next;
            }
        }
        throw new LocksUnavailableException(
                "Other processes changed the same drain or pause " + MAX_ATTEMPTS + " times in a row. Try again later.",
                null);
    }

    /** Deletes the oldest spent records among {@code all}, unless they have changed since they were read. */
    public void prune(Map<String, String> all, Predicate<SharedRecord> isSpent) throws InterruptedException {
        for (SharedRecord old : Gossip.surplus(recordsIn(all), isSpent)) {
            await(notes.replace(old.name(), all.getOrDefault(old.name(), ""), ""));
        }
    }

    private static <T> T await(CompletionStage<T> result) throws InterruptedException {
        try {
            return result.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new LocksUnavailableException(
                    "The lock service did not answer within " + TIMEOUT_SECONDS
                            + " s. Check whether it runs, and try again.",
                    e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnsupportedOperationException noPlace) {
                throw noPlace;
            }
            throw new LocksUnavailableException(describe(e), e.getCause());
        }
    }

    /** Returns the message of the failure behind the wrappers of futures. */
    public static String describe(Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        return cause instanceof LocksUnavailableException
                ? String.valueOf(cause.getMessage())
                : "The lock service can't be reached (" + cause + "). Try again later.";
    }
}

package dev.highlander.store.internal.session;

import dev.highlander.spi.NoteBoard;
import dev.highlander.time.Time;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The notes of a node. Requests take turns, so listeners get the notes in the order in which they were read. */
final class StoreNotes implements NoteBoard.Store {
    private final Shelf shelf;
    private final NoteMemory memory;
    private final Time time;
    private final Executor telling;
    private final Consumer<@Nullable Throwable> loaded;
    private final NoteBoard board;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** {@code loaded} gets the failure of each load, or null once the listeners have the notes. */
    StoreNotes(Shelf shelf, Time time, Executor telling, Runnable whenHeard, Consumer<@Nullable Throwable> loaded) {
        this.shelf = shelf;
        this.memory = new NoteMemory(shelf, time);
        this.time = time;
        this.telling = telling;
        this.loaded = loaded;
        this.board = new NoteBoard(this, whenHeard);
    }

    NoteBoard board() {
        return board;
    }

    @Override
    public CompletionStage<Boolean> keep(String id, String text) {
        return inTurn(() -> {
            shelf.put(id, text);
            return true;
        });
    }

    @Override
    public CompletionStage<Boolean> replace(String id, String expected, String text) {
        return inTurn(() -> shelf.replace(id, expected, text));
    }

    @Override
    public CompletionStage<Optional<Map<String, String>>> load() {
        CompletableFuture<Optional<Map<String, String>>> told = new CompletableFuture<>();
        var _ = inTurn(() -> {
                    Map<String, String> all = memory.readAll();
                    telling.execute(() -> {
                        board.read(all);
                        loaded.accept(null);
                        told.complete(Optional.of(all));
                    });
                    return all;
                })
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        loaded.accept(failure.getCause() == null ? failure : failure.getCause());
                        told.completeExceptionally(failure);
                    }
                });
        return told;
    }

    private synchronized <T> CompletableFuture<T> inTurn(Supplier<T> request) {
        CompletableFuture<T> result =
                last.handleAsync((_, _) -> request.get(), work -> time.fork("highlander-notes", work));
        last = result;
        return result;
    }
}

package dev.highlander.redis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.RedisServer;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Notes;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Each way in which a server loses a note must count as a loss. {@code NoteMemoryTest} has the rules of writing it back. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class LostNotesTest {
    private static final String ID = UUID.randomUUID().toString();

    @RegisterExtension
    final Fixture fixture = new Fixture();

    private Notes notesOn(RedisServer server) {
        return fixture.closing(Fixture.openForContract(server.url(), "a", Namespace.DEFAULT))
                .notes()
                .orElseThrow();
    }

    private static String keep(Notes notes, long version) {
        String text = new SharedRecord(ID, new Stamp(0, version, "id"), "request").text();
        notes.keep(ID, text).toCompletableFuture().join();
        assertThat(read(notes)).containsEntry(ID, text);
        return text;
    }

    /** The first request after a restart may meet the old connection. */
    private static Map<String, String> read(Notes notes) {
        AtomicReference<Map<String, String>> all = new AtomicReference<>(Map.of());
        Fixture.await(() -> {
            try {
                all.set(notes.load().toCompletableFuture().join().orElseThrow());
                return true;
            } catch (CompletionException e) {
                return false;
            }
        });
        return all.get();
    }

    private static String shelfIn(RedisServer server) {
        return server.command("KEYS", "highlander:note-*");
    }

    @Test
    void a_note_survives_an_eviction_a_flush_and_a_restart_with_or_without_an_old_dump() {
        RedisServer server = fixture.server();
        Notes notes = notesOn(server);
        String first = keep(notes, 1);

        server.command("DEL", shelfIn(server));
        assertThat(read(notes)).containsEntry(ID, first);
        server.command("FLUSHALL");
        assertThat(read(notes)).containsEntry(ID, first);
        server.crash();
        server.startAgain();
        assertThat(read(notes)).containsEntry(ID, first);

        server.command("SAVE");
        String second = keep(notes, 2);
        server.crash();
        server.startAgain();

        assertThat(read(notes)).containsEntry(ID, second);
        assertThat(read(notesOn(server))).containsEntry(ID, second);
    }

    @Test
    void a_deleted_note_does_not_return_with_a_later_loss() {
        RedisServer server = fixture.server();
        Notes notes = notesOn(server);
        keep(notes, 1);
        String shelf = shelfIn(server);

        server.command("HDEL", shelf, shelf.replace(':', '-') + "-" + ID);
        assertThat(read(notes)).isEmpty();
        server.command("FLUSHALL");

        assertThat(read(notes)).isEmpty();
    }
}

package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages and notes stay readable beside a damaged file, and across locales. */
class TextFolderTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    Path directory;

    @Test
    void an_unreadable_message_is_deleted_and_the_others_arrive() throws IOException {
        MessageFolder sender = new MessageFolder(directory, Namespace.DEFAULT, UUID.randomUUID());
        MessageFolder reader = new MessageFolder(directory, Namespace.DEFAULT, UUID.randomUUID());
        sender.write("first", NOW);
        Path unreadable = addUnreadable("0-unreadable.txt");

        assertThat(reader.read(NOW)).containsExactly("first");
        sender.write("second", NOW);
        assertThat(reader.read(NOW)).containsExactly("second");
        assertThat(unreadable).doesNotExist();
    }

    @Test
    void an_unreadable_note_is_named_and_the_others_count() throws IOException {
        TextFolder notes = new TextFolder(directory, "notes", Namespace.DEFAULT, UUID.randomUUID());
        notes.write("a", "kept");
        Path unreadable = addUnreadable("b.txt");
        List<Path> named = new ArrayList<>();

        assertThat(notes.read(notes.names(), (file, e) -> named.add(file))).isEqualTo(Map.of("a", "kept"));
        assertThat(named).containsExactly(unreadable);
        assertThat(notes.readOrMark(List.of("a", "b", "absent"), (file, e) -> {}))
                .isEqualTo(Map.of("a", "kept", "b", "unreadable"));
    }

    @Test
    void the_name_of_a_message_has_ascii_digits_in_any_locale() throws IOException {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("fa-IR"));
        try {
            new MessageFolder(directory, Namespace.DEFAULT, UUID.randomUUID()).write("text", Instant.now());
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }

        assertThat(new TextFolder(directory, "messages", Namespace.DEFAULT, UUID.randomUUID()).names())
                .singleElement()
                .asString()
                .matches("[0-9]{19}-[0-9a-f-]{36}");
    }

    /** Windows refuses to replace a file that is open. */
    @Test
    void a_busy_reader_fails_no_write_and_misses_no_text() throws Exception {
        TextFolder notes = new TextFolder(directory, "notes", Namespace.DEFAULT, UUID.randomUUID());
        notes.write("a", "first");
        FutureTask<String> writer = new FutureTask<>(() -> {
            for (int i = 0; i < 100; i++) {
                notes.write("a", "text " + i);
            }
            return "written";
        });
        new Thread(writer).start();

        while (!writer.isDone()) {
            assertThat(notes.read(List.of("a"), (file, e) -> fail(e))).containsKey("a");
            LockSupport.parkNanos(1_000_000); // a reader that never lets go would stop the writer
        }

        assertThat(writer.get()).isEqualTo("written");
    }

    private Path addUnreadable(String name) throws IOException {
        try (Stream<Path> folders = Files.list(directory)) {
            return Files.write(folders.findFirst().orElseThrow().resolve(name), new byte[] {(byte) 0xff}); // not ASCII
        }
    }
}

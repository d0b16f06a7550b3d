package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file that can't be read, such as one of another user, holds up no other text. */
class UnreadableTextTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    Path directory;

    @Test
    void other_messages_arrive_and_the_file_is_deleted() throws IOException {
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
    void other_notes_count() throws IOException {
        TextFolder notes = new TextFolder(directory, "notes", Namespace.DEFAULT, UUID.randomUUID());
        notes.write("a", "kept");
        Path unreadable = addUnreadable("b.txt");
        List<Path> named = new ArrayList<>();

        assertThat(notes.read(notes.names(), (file, e) -> named.add(file))).isEqualTo(Map.of("a", "kept"));
        assertThat(named).containsExactly(unreadable);
    }

    private Path addUnreadable(String name) throws IOException {
        try (Stream<Path> folders = Files.list(directory)) {
            return Files.write(folders.findFirst().orElseThrow().resolve(name), new byte[] {(byte) 0xff}); // not ASCII
        }
    }
}

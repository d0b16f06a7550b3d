package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.internal.files.LockFile;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A note in a file outlasts damage, a frozen writer and the cleaning of old files. */
class NoteFilesTest {
    private static final String ID = UUID.randomUUID().toString();

    private final ManualTime time = ManualTime.create();
    private LocalLocks locks;
    private Notes notes;
    private Path folder;

    @BeforeEach
    void writeANote(@TempDir Path directory) throws IOException {
        locks = LocalLocks.builder().directory(directory).time(time).open();
        notes = locks.notes().orElseThrow();
        done(notes.keep(ID, "paused"));
        try (DirectoryStream<Path> found = Files.newDirectoryStream(locks.directory(), "notes-*")) {
            folder = found.iterator().next();
        }
    }

    @AfterEach
    void close() {
        locks.close();
    }

    private <T> T done(CompletionStage<T> stage) {
        time.runUntilIdle();
        assertThat(stage.toCompletableFuture()).isDone();
        return stage.toCompletableFuture().join();
    }

    @Test
    void a_note_that_a_power_failure_has_emptied() throws IOException {
        standsAndIsAProblemUntilItIsReplaced("");
    }

    @Test
    void a_note_that_is_not_ascii() throws IOException {
        standsAndIsAProblemUntilItIsReplaced("caf\u00e9");
    }

    private void standsAndIsAProblemUntilItIsReplaced(String content) throws IOException {
        Path file = Files.writeString(folder.resolve(ID + ".txt"), content);

        assertThat(done(notes.load())).contains(Map.of(ID, "unreadable"));
        assertThat(locks.condition().phase()).isEqualTo(Condition.Phase.READY);
        assertThat(locks.condition().problem().toString()).contains(file.toString(), "NOTE_UNREADABLE");

        assertThat(done(notes.replace(ID, "unreadable", "resumed"))).isTrue();
        time.advance(Duration.ofSeconds(1));
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }

    @Test
    void a_frozen_writer_is_named_and_delays_no_read() throws IOException {
        LockFile frozen = LockFile.at(folder.resolve("writer.lock"));
        frozen.tryAcquire(Namespace.DEFAULT, Key.of("highlander notes"), Node.named("frozen"), time.instant());

        CompletableFuture<Boolean> first = notes.replace(ID, "paused", "first").toCompletableFuture();
        assertThat(done(notes.load())).contains(Map.of(ID, "paused"));
        time.advance(Duration.ofSeconds(6));
        assertThatThrownBy(() -> done(first))
                .cause()
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("the process " + ProcessHandle.current().pid());

        CompletionStage<Boolean> second = notes.replace(ID, "paused", "second");
        time.runUntilIdle();
        frozen.unlock();
        time.advance(Duration.ofSeconds(1));
        assertThat(done(second)).isTrue();
    }

    /** The system deletes files in {@code /tmp} that are ten days old. */
    @Test
    void a_note_gets_a_new_time_each_hour() throws Exception {
        Path note = folder.resolve(ID + ".txt");
        Files.setLastModifiedTime(note, FileTime.from(Instant.parse("2001-01-01T00:00:00Z")));

        time.advance(Duration.ofMinutes(61));

        assertThat(Files.getLastModifiedTime(note).toInstant()).isAfter(Instant.parse("2026-01-01T00:00:00Z"));
        assertThat(note).hasContent("paused");
    }
}

package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Root may store a pause under a strict umask. Nodes of other users must not overlook it and run the key. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no Unix permissions.")
class TextsOfAnotherUserTest {
    @TempDir
    Path directory;

    private TextFolder notes;

    @BeforeEach
    void open() {
        notes = new TextFolder(directory, "notes", Namespace.DEFAULT, UUID.randomUUID());
    }

    private List<Path> written() throws IOException {
        notes.write("a", "kept");
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.skip(1).toList();
        }
    }

    @Test
    void have_the_permissions_of_the_lock_directory() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(written())
                .extracting(path -> PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .containsExactly("rwxrwxrwx", "rw-rw-rw-");
    }

    @Test
    void belong_to_the_owner_and_group_of_the_lock_directory_if_root_writes_them() throws IOException {
        assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "only root can give files to another user");
        Files.setAttribute(directory, "unix:uid", 65533);
        Files.setAttribute(directory, "unix:gid", 65532);

        assertThat(written())
                .hasSize(2)
                .allSatisfy(path -> assertThat(Files.readAttributes(path, "unix:uid,gid"))
                        .containsEntry("uid", 65533)
                        .containsEntry("gid", 65532));
    }

    @Test
    void are_named_in_the_log_if_they_cannot_be_read() throws Exception {
        Path note = Files.write(written().get(1), new byte[] {(byte) 0xff}); // not ASCII
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        Logger log = Logger.getLogger("dev.highlander.requests");
        log.setFilter(line -> lines.add(line.getLevel() + " " + line.getMessage()));
        try (LocalLocks locks = LocalLocks.open(directory)) {
            locks.notes().orElseThrow().listen(all -> {}).close();

            assertThat(lines.poll(60, TimeUnit.SECONDS))
                    .startsWith("WARNING ")
                    .contains(note.toRealPath().toString());
        } finally {
            log.setFilter(null);
        }
    }
}

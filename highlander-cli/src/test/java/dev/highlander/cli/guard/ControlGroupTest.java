package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The command or the guard may remove a group while it is being read. That is not a failure, and must not hide the processes of the
 * other groups. Directories stand for groups here.
 */
@Tag("thorough")
class ControlGroupTest {
    private static final int LOOKS = 2_000;

    @TempDir
    private Path home;

    @Test
    void groups_that_go_meanwhile_are_none() throws Exception {
        ControlGroup group = new ControlGroup(home, Files.createDirectory(home.resolve("command")));
        AtomicBoolean enough = new AtomicBoolean();
        CompletableFuture<Void> command = CompletableFuture.runAsync(() -> comeAndGo(group.directory(), enough));
        try {
            for (int look = 0; look < LOOKS; look++) {
                assertThat(group.members()).isEmpty();
            }
        } finally {
            enough.set(true);
        }
        command.join();
        group.close();
        assertThat(group.directory()).doesNotExist();
        assertThat(group.members()).isEmpty();
    }

    private static void comeAndGo(Path directory, AtomicBoolean enough) {
        try {
            while (!enough.get()) {
                Path inner = Files.createDirectory(directory.resolve("inner"));
                Files.delete(Files.createDirectory(inner.resolve("innermost")));
                Files.delete(inner);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

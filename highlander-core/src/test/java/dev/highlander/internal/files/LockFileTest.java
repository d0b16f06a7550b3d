package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lock of a file that was replaced excludes nobody. */
class LockFileTest {
    private static final Key KEY = Key.of("relay");

    @TempDir
    Path directory;

    private Path path;
    private LockFile file;

    @BeforeEach
    void hold() throws IOException {
        path = directory.toRealPath().resolve("relay.lock");
        file = LockFile.at(path);
        acquire();
        assertThat(file.isThere()).isTrue();
    }

    private LockRecord acquire() throws IOException {
        return file.tryAcquire(Namespace.DEFAULT, KEY, Node.named("us"), Instant.now());
    }

    /** The copy has the same token. The file is moved, because older versions of Windows keep the name of a deleted open file. */
    private void replaceByCopy() throws IOException {
        Files.copy(Files.move(path, path.resolveSibling("old")), path);
    }

    @Test
    void a_holder_notices_that_its_file_was_replaced() throws IOException {
        replaceByCopy();

        assertThat(file.isThere()).isFalse();
    }

    @Test
    void a_reader_in_the_holders_process_does_not_hide_the_replacement() throws IOException {
        replaceByCopy();

        file.latest();

        assertThat(file.isThere()).isFalse();
    }

    @Test
    void a_standby_locks_the_new_file_and_not_the_one_that_it_has_open() throws IOException {
        file.unlock();
        replaceByCopy();

        LockRecord term = acquire();

        assertThat(file.isThere()).isTrue();
        assertThat(Files.readString(path)).contains("token " + term.token() + "\n");
    }
}

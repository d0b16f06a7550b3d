package dev.highlander.embedded;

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

/** A server that starts after a crash removes the file of the crashed one, which may be being read at that moment. */
@Tag("thorough")
class DataDirectoryTest {
    private static final int READS = 20_000; // enough to meet the race some hundred times

    @Test
    void the_file_of_a_crashed_server_may_vanish_while_its_successor_is_awaited(@TempDir Path path) throws IOException {
        DataDirectory data = new DataDirectory(path, new Installation(18, path), Account.ours());
        AtomicBoolean enough = new AtomicBoolean();
        CompletableFuture<Void> starts = CompletableFuture.runAsync(() -> comeAndGo(path, enough));
        try {
            for (int read = 0; read < READS; read++) {
                assertThat(data.ready()).isEmpty();
            }
        } finally {
            enough.set(true);
        }
        starts.join();
    }

    private static void comeAndGo(Path path, AtomicBoolean enough) {
        Path file = path.resolve("postmaster.pid");
        try {
            while (!enough.get()) {
                Files.writeString(file, "12345\n");
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

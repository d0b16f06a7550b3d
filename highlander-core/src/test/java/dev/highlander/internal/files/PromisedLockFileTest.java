package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Processes of different versions use the same lock files. The sample has their stored format, so never change it. */
class PromisedLockFileTest {
    private static final Path FILE = Path.of("src/test/resources/promises/mail-relay-038e89c2ecadc62d.lock");
    private static final LockRecord TERM = new LockRecord(
            1_797_570_000_001L,
            Optional.of("default"),
            "mail-relay",
            "node-ä",
            4711,
            Instant.parse("2026-12-18T05:00:00.000001Z"));

    @Test
    void a_key_has_the_same_file_in_all_versions() {
        assertThat(LockFile.name(Namespace.DEFAULT, Key.of("mail-relay")))
                .hasToString(FILE.getFileName().toString());
        assertThat(LockFile.name(Namespace.DEFAULT, Key.number(-42))).isEqualTo("#-42.lock");
        assertThat(LockFile.name(Namespace.DEFAULT, Key.pair(-1, 7))).isEqualTo("#-1,7.lock");
    }

    @Test
    void the_sample_is_read_and_written_alike() throws IOException {
        byte[] recorded = Files.readAllBytes(FILE);

        assertThat(LockRecord.decode(recorded)).isEqualTo(TERM);
        assertThat(TERM.encode().array()).isEqualTo(recorded);
    }
}

package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs on files that are damaged, locked or gone. The contract covers the records themselves. */
class LocalJobRecordsTest {
    private static final String ONE = new UUID(0, 1).toString();
    private static final String TWO = new UUID(0, 2).toString();

    private Path directory;
    private Path folder;
    private JobRecords records;

    @BeforeEach
    void write(@TempDir Path parent) throws IOException {
        directory = Files.createDirectory(parent.toRealPath().resolve("locks"));
        folder = new TextFolder(directory, "jobs", Namespace.DEFAULT, UUID.randomUUID()).path();
        records = new LocalJobRecords(directory, Namespace.DEFAULT, UUID.randomUUID(), false);
        records.replace(ONE, "", "one");
        records.replace(TWO, "", "two");
    }

    @Test
    void a_damaged_record_is_not_absent_hides_no_other_and_can_be_replaced() throws IOException {
        Files.write(folder.resolve(ONE + ".txt"), new byte[0]);

        assertThat(records.readAll()).isEqualTo(Map.of(ONE, "unreadable", TWO, "two"));
        assertThat(records.replace(ONE, "", "new")).isFalse();
        assertThat(records.replace(ONE, "unreadable", "new")).isTrue();
    }

    @Test
    void a_directory_that_has_gone_away_is_not_taken_for_an_empty_one() throws IOException {
        Files.move(directory, directory.resolveSibling("away"));

        assertThatThrownBy(() -> records.read(List.of(ONE))).isInstanceOf(LocksUnavailableException.class);
        assertThatThrownBy(records::readAll).isInstanceOf(LocksUnavailableException.class);
        assertThatThrownBy(records::absence).isInstanceOf(LocksUnavailableException.class);
    }

    @Test
    void a_frozen_writer_blocks_only_its_own_record() throws IOException {
        try (FileLock frozen = LockFile.at(folder.resolve("writer.lock")).tryLockByte(1)) {
            Thread.currentThread().interrupt(); // ends a wait at once, and must harm nothing else

            assertThat(records.replace(TWO, "two", "new")).isTrue();
            assertThatThrownBy(() -> records.replace(ONE, "one", "new")).hasMessageContaining("interrupted");
            assertThat(frozen.isValid()).isTrue();
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void a_torn_record_of_a_term_leaves_the_previous_token_unknown() throws IOException {
        LockFile file = LockFile.at(directory.resolve("key.lock"));
        long first = term(file);
        assertThat(file.previousToken()).isEmpty();
        term(file);
        assertThat(file.previousToken()).hasValue(first);

        byte[] content = Files.readAllBytes(directory.resolve("key.lock"));
        content[LockRecord.BYTES + 40] ^= 1;
        Files.write(directory.resolve("key.lock"), content);
        term(file);

        assertThat(file.previousToken()).isEmpty();
    }

    private static long term(LockFile file) throws IOException {
        LockRecord term = file.tryAcquire(Namespace.DEFAULT, Key.of("key"), Node.named("a"), Instant.EPOCH);
        file.unlock();
        return term.token();
    }
}

package dev.highlander.internal.job.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.Key;
import dev.highlander.spi.NoteBoard;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyRecordsTest {
    private static final Instant NOW = Instant.parse("2027-03-27T03:00:00Z");

    private final Map<String, String> stored = new HashMap<>();
    private final KeyShelf shelf = new KeyShelf() {
        @Override
        public Map<String, String> readKeyRecords() {
            return Map.copyOf(stored);
        }

        @Override
        public boolean replaceKeyRecord(String id, String expected, String text) {
            NoteBoard.check(id, text);
            boolean isExpected = stored.getOrDefault(id, "").equals(expected);
            if (isExpected) {
                stored.compute(id, (any, old) -> text.isEmpty() ? null : text);
            }
            return isExpected;
        }
    };

    @Test
    void the_marks_of_stopped_keys_share_records_even_if_requests_overlap() {
        KeyRecords outdated = read();
        for (int i = 0; i < 200; i++) {
            outdated.retireStopped(term("tenant-" + i), NOW);
        }

        assertThat(read().terms()).hasSize(200);
        assertThat(stored).hasSize(3);
    }

    @Test
    void only_the_marks_of_stopped_keys_expire() {
        read().retire(term("dead"));
        for (int i = 0; i < 2000; i++) {
            read().retireStopped(
                            term("tenant-" + i),
                            NOW.plus(LastTerm.SHOWN_FOR.dividedBy(10).multipliedBy(i)));
        }

        assertThat(stored).hasSizeLessThanOrEqualTo(3);
        assertThat(read().terms()).map(LastTerm::key).contains(Key.of("dead"), Key.of("tenant-1990"));
    }

    private KeyRecords read() {
        return new KeyRecords(shelf, shelf.readKeyRecords());
    }

    private static LastTerm term(String key) {
        return new LastTerm(Key.of(key), 1, LastTerm.End.STOPPED, Optional.of("a"), Optional.of(NOW), Optional.empty());
    }
}

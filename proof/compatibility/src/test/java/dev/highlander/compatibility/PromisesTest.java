package dev.highlander.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PromisesTest {
    private Path file;

    @BeforeEach
    void record(@TempDir Path folder) throws IOException {
        file = Files.write(folder.resolve("routes.txt"), List.of("first", "second"));
    }

    @Test
    void something_new_fails_until_it_is_recorded() throws IOException {
        List<String> today = List.of("third", "first", "second");
        assertThatThrownBy(() -> new Promises(file, false).areExactly(today))
                .hasMessageContainingAll("proof/compatibility/record", "third");

        new Promises(file, true).areExactly(today);

        new Promises(file, false).areExactly(today);
        assertThat(file).hasContent("first\nsecond\nthird");
    }

    @Test
    void recording_neither_removes_nor_excuses_a_line_that_has_gone() {
        assertThatThrownBy(() -> new Promises(file, true).areExactly(List.of("second", "third")))
                .hasMessageEndingWith("\n  first\n");

        assertThat(file).hasContent("first\nsecond\nthird");
    }

    @Test
    void lines_that_come_by_chance_need_no_record_but_recorded_ones_must_stay() throws IOException {
        new Promises(file, false).areAmong(List.of("first", "second", "by chance"));

        assertThatThrownBy(() -> new Promises(file, false).areAmong(List.of("first")))
                .hasMessageEndingWith("\n  second\n");
    }
}

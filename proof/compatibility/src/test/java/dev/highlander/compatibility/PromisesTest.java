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
    @TempDir
    private Path folder;

    @BeforeEach
    void release() throws IOException {
        Files.write(Files.createDirectory(folder.resolve("1.0")).resolve("api.txt"), List.of("first"));
        Files.write(Files.createDirectory(folder.resolve("1.1")).resolve("api.txt"), List.of("second"));
    }

    @Test
    void something_new_fails_until_it_is_recorded_as_unreleased() throws IOException {
        List<String> today = List.of("first", "second", "third");
        assertThatThrownBy(() -> promises(false).areExactly(today))
                .hasMessageContainingAll("proof/compatibility/record", "third");

        promises(true).areExactly(today);

        promises(false).areExactly(today);
        assertThat(folder.resolve("unreleased/api.txt")).hasContent("third");
        assertThat(promises(false).released()).containsExactly("first", "second");
    }

    @Test
    void recording_neither_removes_nor_excuses_a_line_that_has_gone() throws IOException {
        promises(true).areExactly(List.of("first", "second", "third"));

        assertThatThrownBy(() -> promises(true).areExactly(List.of("second", "fourth")))
                .hasMessageMatching("(?s).*breaks released promises.*first.*No release has them.*third.*");

        assertThat(folder.resolve("1.0/api.txt")).hasContent("first");
        assertThat(folder.resolve("unreleased/api.txt")).hasContent("fourth\nthird");
    }

    @Test
    void lines_that_come_by_chance_need_no_record_but_released_ones_must_stay() throws IOException {
        promises(false).areAmong(List.of("first", "second", "by chance"));

        assertThatThrownBy(() -> promises(false).areAmong(List.of("first"))).hasMessageContaining("second");
    }

    private Promises promises(boolean records) {
        return new Promises(folder, "api.txt", records);
    }
}

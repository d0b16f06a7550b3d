package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes in the settings that would make a process lock in another directory than the others. */
class LocalLocksBuilderTest {
    @TempDir
    Path directory;

    @Test
    void a_setting_counts_even_if_the_result_of_its_method_is_not_used() throws Exception {
        LocalLocks.Builder builder = LocalLocks.builder();
        builder.directory(directory);

        try (LocalLocks locks = builder.open()) {
            assertThat(locks.directory()).isEqualTo(directory.toRealPath());
        }
    }

    /** Only a shell replaces {@code ~}, and not after {@code --directory=}. */
    @Test
    void a_leading_tilde_is_refused() {
        for (String path : List.of("~", "~/target/locks", "~relay/locks")) {
            assertThatThrownBy(() -> LocalLocks.open(Path.of(path)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("\"" + Path.of(path) + "\"")
                    .hasMessageContaining("absolute path")
                    .hasMessageContaining("./" + Path.of(path));
            assertThat(Path.of(path)).doesNotExist();
        }
    }

    @Test
    void a_tilde_may_begin_a_later_name() {
        Path path = Path.of("./target/~locks");
        try (LocalLocks locks = LocalLocks.open(path)) {
            assertThat(locks.directory()).hasFileName("~locks");
        }
    }
}

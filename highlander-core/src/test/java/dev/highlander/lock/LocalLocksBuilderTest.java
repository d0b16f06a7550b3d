package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes in the settings that would make a process lock in another directory than the others. */
class LocalLocksBuilderTest {
    private final Logger log = Logger.getLogger("dev.highlander.lock");
    private final List<String> warnings = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    @BeforeEach
    void listen() {
        log.setFilter(line -> !line.getMessage().contains("discarded") || !warnings.add(line.getMessage()));
    }

    @AfterEach
    void stopListening() {
        log.setFilter(null);
    }

    @Test
    void a_discarded_setting_still_has_no_effect_and_is_named_in_a_warning() throws Exception {
        LocalLocks.Builder builder = LocalLocks.builder().directory(directory);
        var _ = builder.directory(directory.resolve("shared"));

        try (LocalLocks locks = builder.node(Node.named("a")).open()) {
            assertThat(locks.directory()).isEqualTo(directory.toRealPath());
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("Builder.directory()", locks.directory().toString());
        }
    }

    @Test
    void one_builder_may_serve_as_the_template_of_several() {
        LocalLocks.Builder template = LocalLocks.builder().directory(directory);
        LocalLocks.Builder a = template.node(Node.named("a"));
        LocalLocks.Builder b = template.node(Node.named("b"));

        a.open().close();
        b.open().close();
        template.open().close();

        assertThat(warnings).isEmpty();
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

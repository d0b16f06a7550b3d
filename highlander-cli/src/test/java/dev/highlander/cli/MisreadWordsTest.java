package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Java reads {@code käse} as {@code k??se} if its locale is not installed. Two nodes would then have different keys, and the command
 * would get changed arguments.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class MisreadWordsTest extends Commands {

    /** The bytes are written by a shell, since these tests may be in such a locale themselves. */
    @ParameterizedTest
    @CsvSource({
        "xx_YY.UTF-8, 'set -- \"$@\" --key \"$word\" -- true', 'k\\303\\244se'",
        "xx_YY.UTF-8, 'export HIGHLANDER_KEY=\"$word\"; set -- \"$@\" -- true', 'k\\303\\244se'",
        "C.UTF-8, 'set -- \"$@\" --key job -- echo \"$word\"', 'k\\344se'",
    })
    void are_refused(String locale, String add, String word) throws Exception {
        ProcessBuilder builder = Wrapper.builder("run", "--local", "--directory", directory.toString());
        List<String> words =
                new ArrayList<>(List.of("sh", "-c", "word=$(printf '" + word + "'); " + add + "; exec \"$@\"", "sh"));
        words.addAll(builder.command());
        builder.command(words).environment().put("LC_ALL", locale);

        try (Wrapper run = Wrapper.start(builder)) {
            assertThat(run.await()).as(run.toString()).isEqualTo(64);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).hasSize(1);
            assertThat(run.err().get(0)).contains("LC_ALL");
        }
    }
}

package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.Detection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The programs of docs/cluster.md are classes of this package. */
class ClusterGuideTest {
    private static final Path HERE = Path.of("src/test/java/dev/highlander/guide");
    private static final Path PAGE = Path.of("../../docs/cluster.md");

    @Test
    void the_programs_of_the_page_are_compiled() throws Exception {
        List<String> programs = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(program -> "package dev.highlander.guide;\n\n" + program.group(1))
                .toList();

        assertThat(programs)
                .containsExactly(
                        Files.readString(HERE.resolve("MailRelay.java")),
                        Files.readString(HERE.resolve("Overlaps.java")));
    }

    @Test
    void the_table_of_detections_has_the_times_of_the_code() throws Exception {
        String page = Files.readString(PAGE);
        for (Detection each : Detection.values()) {
            assertThat(page)
                    .containsPattern(
                            "\\| `" + each + "`[^|]*\\| " + each.silence().toSeconds() + " s \\|");
        }
    }
}

package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.Detection;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Compares docs/cluster.md with the code. */
class ClusterGuideTest {
    private static final Path PAGE = Path.of("../../docs/cluster.md");

    @Test
    void the_table_of_detections_has_the_times_of_the_code() throws Exception {
        String page = Files.readString(PAGE);
        for (Detection each : Detection.values()) {
            assertThat(page)
                    .containsPattern(
                            "(?i)\\| `" + each + "`[^|]*\\| " + each.silence().toSeconds() + " s \\|");
        }
    }
}

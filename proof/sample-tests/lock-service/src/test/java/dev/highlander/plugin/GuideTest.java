package dev.highlander.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.folder.FolderProvider;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.LockServiceProvider.Context;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The guide shows the sample as it is, and the sample uses only packages that an outsider may use. */
class GuideTest {
    private static final Path PAGE = Path.of("../../../samples/lock-service/README.md");
    private static final Path SOURCES = Path.of("../../../samples/lock-service/src");

    @Test
    void the_guide_registers_the_provider_as_the_sample_does() throws IOException {
        Path registration = SOURCES.resolve("main/resources/META-INF/services/dev.highlander.spi.LockServiceProvider");

        assertThat(PAGE).content().contains("```text\n" + Files.readString(registration) + "```");
    }

    @Test
    void the_guide_states_the_guaranteed_time_of_a_takeover() throws IOException {
        Duration takeover = new FolderProvider()
                .configure(LockSettings.of("folder:" + SOURCES.toAbsolutePath()), Context.PLAIN)
                .guarantee(Lease.DEFAULT)
                .bounds()
                .takeoverAfter(Mishap.CRASH)
                .orElseThrow();

        assertThat(PAGE).content().contains("after a crash takes " + Explanation.atMost(takeover));
    }

    @Test
    void the_sample_uses_no_internal_package() throws IOException {
        assertThat(sample()).contains("dev.highlander.spi").doesNotContain(".internal.");
    }

    private static String sample() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }
}

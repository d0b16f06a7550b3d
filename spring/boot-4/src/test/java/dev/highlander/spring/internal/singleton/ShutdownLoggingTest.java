package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A logger that is missing from the list loses the lines that it logs at the end of the JVM. */
@Tag("thorough")
class ShutdownLoggingTest {
    private static final Pattern LOGGER =
            Pattern.compile("(?:System\\.getLogger|LastingLog\\.named)\\(\"(dev\\.highlander[^\"]*)\"\\)");

    @Test
    void each_logger_in_the_sources_is_listed() throws IOException {
        Set<String> used = new TreeSet<>();
        for (String module : List.of(
                "highlander-core",
                "highlander-micrometer",
                "highlander-page",
                "services/cluster",
                "services/jdbc",
                "services/kubernetes",
                "services/mongodb",
                "services/postgres",
                "services/redis",
                "services/store",
                "spring/boot")) {
            try (Stream<Path> sources = Files.walk(Path.of("../..", module, "src/main/java"))) {
                for (Path source : sources.filter(Files::isRegularFile).toList()) {
                    LOGGER.matcher(Files.readString(source))
                            .results()
                            .map(name -> name.group(1))
                            .forEach(used::add);
                }
            }
        }

        assertThat(ShutdownLogging.LOGGERS).extracting(Logger::getName).containsExactlyElementsOf(used);
    }
}

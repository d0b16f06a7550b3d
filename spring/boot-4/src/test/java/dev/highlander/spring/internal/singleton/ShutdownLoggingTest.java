package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.HighlanderAutoConfiguration;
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
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

@Tag("thorough")
class ShutdownLoggingTest {
    private static final Pattern LOGGER =
            Pattern.compile("(?:System\\.getLogger|LastingLog\\.named)\\(\"(dev\\.highlander[^\"]*)\"\\)");

    @Test
    void the_last_lines_of_each_context_are_logged_and_the_last_context_takes_the_filter_away(@TempDir Path locks)
            throws Exception {
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dhighlander.locks=local",
                        "-Dhighlander.local.directory=" + locks,
                        "-Dlogging.pattern.console=logged %m%n",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Contexts.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(jvm.inputReader().lines())
                .containsSubsequence(
                        "logged alone closes its locks",
                        "filters: 0",
                        "logged first closes its locks",
                        "filters: " + (ShutdownLogging.LOGGERS.size() - 1),
                        "logged second closes its locks");
    }

    /** Closes one context, then one of two, and leaves the last to the end of the JVM. */
    @ImportAutoConfiguration(HighlanderAutoConfiguration.class)
    static final class Contexts {
        private static final String LOGGER = "dev.highlander.postgres";

        public static void main(String[] arguments) {
            start("alone").close();
            printFilters();

            Logger.getLogger(LOGGER).setFilter(ofAnotherWebApplication -> true);
            ConfigurableApplicationContext first = start("first");
            start("second");
            Logger.getLogger(LOGGER).setFilter(null);
            first.close();
            Logger.getLogger(LOGGER).setFilter(null);
            printFilters();
            System.exit(0);
        }

        private static ConfigurableApplicationContext start(String name) {
            return new SpringApplicationBuilder(Contexts.class)
                    .web(WebApplicationType.NONE)
                    .run("--name=" + name);
        }

        private static void printFilters() {
            System.out.println("filters: "
                    + ShutdownLogging.LOGGERS.stream()
                            .filter(logger -> logger.getFilter() != null)
                            .count());
        }

        /** Spring creates this before the locks, so it is closed after them. */
        @Bean
        static AutoCloseable late(Environment environment) {
            return () -> System.getLogger(LOGGER)
                    .log(System.Logger.Level.WARNING, environment.getProperty("name") + " closes its locks");
        }
    }

    /** A logger that is missing from the list loses the lines that it logs at the end of the JVM. */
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

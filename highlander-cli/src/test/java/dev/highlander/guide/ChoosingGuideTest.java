package dev.highlander.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testlog.LogOfFailures;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program of docs/choosing.md. */
class ChoosingGuideTest {
    @Test
    void the_program_of_the_page_is_compiled() throws IOException {
        String program = Files.readString(Path.of("src/test/java/dev/highlander/guide/AnyLocks.java"))
                .replaceFirst("^package .*;\n\n", "");

        assertThat(Files.readString(Path.of("../docs/choosing.md"))).contains("```java\n" + program + "```");
    }

    @Test
    void it_runs_on_lock_files(@TempDir Path temporary) throws IOException {
        Process relay = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        AnyLocks.class.getName(),
                        "file:")
                .redirectError(LogOfFailures.ofChild())
                .start();
        try (BufferedReader output = relay.inputReader(UTF_8)) {
            assertThat(output.readLine()).isEqualTo("relaying mail");
        } finally {
            relay.destroyForcibly().onExit().join();
        }
    }
}

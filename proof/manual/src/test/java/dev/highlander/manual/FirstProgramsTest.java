package dev.highlander.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.testlog.LogOfFailures;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first programs that a new user copies, each in a JVM of its own. */
@Tag("thorough")
class FirstProgramsTest {
    @TempDir
    Path directory;

    @Test
    void the_first_program_is_the_sample_and_relays_mail_on_postgres() throws IOException {
        String program = firstProgram("docs/getting-started.md");
        ProcessBuilder relay = java(program);
        relay.environment().put("DATABASE_URL", PostgresServer.shared(18).url());

        assertThat(Checkout.ROOT.resolve("samples/java/src/main/java/MailRelay.java"))
                .hasContent(program);
        assertThat(firstLine(relay)).startsWith("relaying mail, token ");
    }

    @Test
    void the_program_for_any_lock_service_runs_on_lock_files() throws IOException {
        ProcessBuilder relay = java(firstProgram("docs/choosing.md"));
        relay.command().add("file:");

        assertThat(firstLine(relay)).isEqualTo("relaying mail");
    }

    private static String firstProgram(String page) throws IOException {
        return Example.on(Checkout.ROOT.resolve(page)).get(0).code();
    }

    private ProcessBuilder java(String program) throws IOException {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                Files.writeString(directory.resolve("Program.java"), program).toString());
    }

    private static String firstLine(ProcessBuilder command) throws IOException {
        Process process = command.redirectError(LogOfFailures.ofChild()).start();
        try (BufferedReader output = process.inputReader(UTF_8)) {
            return output.readLine();
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }
}

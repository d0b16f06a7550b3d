package dev.highlander.readme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.testlog.LogOfFailures;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Complete programs in the README and the guide compile as they stand there, imports included. */
final class ReadmeTest {
    private static final Pattern PROGRAM = Pattern.compile("(?s)```java\n(import .*?)```");
    private static final Pattern CLASS = Pattern.compile("(?m)^(?:public )?class (\\w+)");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "docs/guarantees.md", "docs/certificates.md"})
    void the_programs_of_a_page_compile(String page) throws IOException {
        List<Path> programs = programs(page);

        assertThat(programs).isNotEmpty();
        for (Path program : programs) {
            int status = ToolProvider.getSystemJavaCompiler()
                    .run(null, null, null, "-proc:none", "-d", directory.toString(), program.toString());
            assertThat(status).as(program.getFileName().toString()).isZero();
        }
    }

    @Test
    void the_first_program_is_a_sample() throws IOException {
        assertThat(Path.of("../../samples/java/src/main/java/MailRelay.java"))
                .hasSameTextualContentAs(programs("README.md").get(0));
    }

    @Test
    @Tag("thorough")
    void the_first_program_relays_mail() throws IOException {
        String program = programs("README.md").get(0).toString();
        ProcessBuilder java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        program)
                .redirectError(LogOfFailures.ofChild());
        java.environment().put("DATABASE_URL", PostgresServer.shared(18).url());

        Process relay = java.start();
        try (BufferedReader output = relay.inputReader(UTF_8)) {
            assertThat(output.readLine()).startsWith("relaying mail, token ");
        } finally {
            relay.destroyForcibly();
        }
    }

    /** Writes each program of a page into a file of its own. */
    private List<Path> programs(String page) throws IOException {
        Matcher programs = PROGRAM.matcher(Files.readString(Path.of("../..", page)));
        return programs.results().map(found -> write(found.group(1))).toList();
    }

    private Path write(String program) {
        Matcher name = CLASS.matcher(program);
        assertThat(name.find()).as("a class in:%n%s", program).isTrue();
        try {
            return Files.writeString(directory.resolve(name.group(1) + ".java"), program);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Other file formats allow {@code key="relay"} or {@code key=relay # the same everywhere}. If the quotes or the comment became part of
 * the key, two nodes would each run the command.
 */
class SettingSyntaxTest {
    @TempDir
    private Path directory;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private Cli cli(Map<String, String> environment) {
        return new Cli(environment, System.out, new PrintStream(err, true));
    }

    private String file(String line) throws IOException {
        return Files.writeString(directory.resolve("f"), "lease=5s\n" + line + "\n")
                .toString();
    }

    private String key(String line) throws IOException {
        return cli(Map.of())
                .parse("status", "--config", file(line))
                .subcommand()
                .commandSpec()
                .findOption("--key")
                .getValue()
                .toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            key="relay"         | has quotes around key, which would become part of the value. Leave them out, or write \\"
            key = 'relay'       | has quotes around key, which would become part of the value. Leave them out, or write \\'
            key=relay # here    | has a comment after key, which would become part of the value. Give it a line of its own,
            """)
    void what_other_forms_have_is_refused(String line, String expected) throws IOException {
        assertThat(cli(Map.of()).run("status", "--config", file(line))).isEqualTo(ExitStatus.USAGE);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains(expected);
    }

    @Test
    void what_belongs_to_the_value_is_left_there() throws IOException {
        assertThat(key("key = #42")).isEqualTo("#42");
        assertThat(key("key=a#b")).isEqualTo("a#b");
        assertThat(key("key=a \\#b")).isEqualTo("a #b");
        assertThat(key("key=\\\"a\"")).isEqualTo("\"a\"");
        assertThat(key("key=say \"a\"")).isEqualTo("say \"a\"");
        assertThat(key("key=a\n  # key=\"b\" # c")).isEqualTo("a");
    }

    @Test
    void a_variable_in_quotes_is_refused() {
        assertThat(cli(Map.of("HIGHLANDER_KEY", "\"relay\"")).run("status")).isEqualTo(ExitStatus.USAGE);

        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("The value of HIGHLANDER_KEY is in quotes, which would become part of it.");
    }
}

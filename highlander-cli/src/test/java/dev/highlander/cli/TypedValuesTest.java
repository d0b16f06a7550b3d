package dev.highlander.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.input.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

/** A message quotes a value as the user has typed it: the refusal of {@code --lease PT10S} must not say "10 s". */
class TypedValuesTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path directory;

    private Cli cli() {
        return new Cli(
                environment, new PrintStream(OutputStream.nullOutputStream()), new PrintStream(err, true, UTF_8));
    }

    private String refusal(String line) {
        assertThat(cli().run(line.split(" "))).as("%s", err).isEqualTo(ExitStatus.USAGE);
        return err.toString(UTF_8).stripTrailing();
    }

    @Test
    void each_source_takes_each_form_of_a_duration() throws IOException {
        Path file = Files.writeString(directory.resolve("config"), "once-per=1d");
        environment.put("HIGHLANDER_GRACE", "1h30m");

        ParseResult run = cli().parse("run", "--connect-timeout=PT10S", "--config=" + file)
                .subcommand();

        assertThat(run.matchedOptionValue("--connect-timeout", Duration.ZERO)).hasSeconds(10);
        assertThat(run.matchedOptionValue("--grace", Duration.ZERO)).hasMinutes(90);
        assertThat(run.matchedOptionValue("--once-per", Duration.ZERO)).hasDays(1);
    }

    @ParameterizedTest
    @CsvSource({
        "--lease, PT0S",
        "--lease, PT2H",
        "--lease, 120m",
        "--lease, PTS",
        "--grace, 2880m",
        "--backoff, 90s..1m",
        "--restart, PT10S",
        "--restart, bind()",
        "--address, http://fd00::5:8080"
    })
    void a_refusal_quotes_the_value(String option, String value) {
        assertThat(refusal("run " + option + "=" + value)).contains('"' + value.replace("http://", "") + '"');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HIGHLANDER_LOCAL    | yes | status                      | "yes"
            HIGHLANDER_VERBOSE  | 3   | status                      | "3"
            HIGHLANDER_LIMIT    | 0   | history                     | --limit is set by HIGHLANDER_LIMIT.
            HIGHLANDER_JSON     | true | where k --only-address     | --json is set by HIGHLANDER_JSON.
            HIGHLANDER_ONCE_PER | 1h  | run --local --key k --restart always true | --once-per is set by HIGHLANDER_ONCE_PER.
            HIGHLANDER_CONFIG   | /no/such | status                 | or give HIGHLANDER_CONFIG another file.
            """)
    void a_refusal_names_the_variable_and_its_value(String variable, String value, String line, String expected) {
        environment.put(variable, value);

        assertThat(refusal(line)).contains(variable).contains(expected);
    }

    @Test
    void a_refusal_names_the_line_of_the_file() throws IOException {
        Path file = Files.writeString(directory.resolve("config"), "local=true\nlease=10s");

        assertThat(refusal("explain --config=" + file)).contains("--lease is set by lease in ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "explain --cluster=c --peers=%s:x",
                "explain --cluster=c --bind=%s:x",
                "explain --listen=%s",
                "explain --lease=%s",
                "explain --local=%s",
                "drain --local %s",
                "pause --local %s",
                "move k --local --to=%s",
                "explain --%s"
            })
    void control_characters_are_shown_as_escapes(String line) {
        assertThat(refusal(line.formatted("a\r\n\033[2J\u009bb"))).doesNotContainPattern("\\p{Cc}");
    }

    /** Zeros without a line end, which take no space on disk. */
    private Path hugeFile() throws IOException {
        Path path = directory.resolve("huge");
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(3L << 30);
        }
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    }

    @ParameterizedTest
    @NeedsUnix
    @CsvSource({
        "PGPASSFILE, postgres://localhost/app",
        "PGPASSFILE, jdbc:postgresql://localhost/app",
        "PGSERVICEFILE, postgres://localhost/app?service=app",
        "PGSSLCERT, postgres://localhost/app",
        "PGSSLKEY, postgres://localhost/app",
        "PGSSLROOTCERT, postgres://localhost/app"
    })
    void a_huge_file_is_refused_unread(String variable, String url) throws IOException {
        environment.put(variable, hugeFile().toString());

        assertThat(refusal("explain --postgres=" + url)).containsPattern("has more than \\d+ bytes");
    }
}

package dev.highlander.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnresolvedVariablesTest {
    private static List<String> warnings(Map<String, String> environment, String... words) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        var unused = new Cli(environment, System.out, new PrintStream(err, true, UTF_8)).parse(words);
        return err.toString(UTF_8).lines().toList();
    }

    @Test
    void the_command_line_the_variables_and_the_file_are_checked(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(directory.resolve("config"), "node=${HOSTNAME:-a}\n");

        assertThat(warnings(
                        Map.of("HIGHLANDER_NAMESPACE", "${STAGE}"),
                        "run",
                        "--config=" + config,
                        "--key=a-$(TENANT)",
                        "true"))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("node in ", "${HOSTNAME"),
                        line -> assertThat(line).contains("HIGHLANDER_NAMESPACE", "${STAGE}", "Stop all nodes"),
                        line -> assertThat(line).contains("--key", "$(TENANT)", "Stop all nodes"));
    }

    @ParameterizedTest
    @CsvSource({
        "HIGHLANDER_SECRET, $(HIDDEN), ERROR",
        "HIGHLANDER_SECRET, k3Jq${HIDDEN}, WARN",
        "HIGHLANDER_LOCKS, cluster://a?secret=${HIDDEN}&quorum=2, ERROR",
        "HIGHLANDER_LOCKS, postgres://a:${HIDDEN}@127.0.0.1/b, WARN"
    })
    void a_credential_is_not_shown_and_a_guessable_secret_is_an_error(String variable, String value, String level) {
        assertThat(InProcess.run(Map.of(variable, value), "run", "--log=json").err())
                .filteredOn(line -> line.contains("unresolved"))
                .singleElement()
                .asString()
                .contains(variable, level)
                .doesNotContain("HIDDEN");
    }

    @Test
    void the_url_of_the_application_is_checked_if_it_names_the_lock_service() {
        assertThat(InProcess.run(Map.of("DATABASE_URL", "postgres://127.0.0.1/$(NAME)"), "explain")
                        .err())
                .anyMatch(line -> line.contains("DATABASE_URL contains"));
    }

    @Test
    void the_arguments_hooks_and_environment_of_the_command_are_left_alone() {
        assertThat(warnings(Map.of("PS1", "${USER}"), "run", "--on-change=echo $(date)", "echo", "--node=${HOME}"))
                .isEmpty();
    }
}

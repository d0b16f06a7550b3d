package dev.highlander.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnresolvedVariablesTest {
    private static List<String> warnings(Map<String, String> environment, String... words) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        var _ = new Cli(environment, System.out, new PrintStream(err, true, UTF_8)).parse(words);
        return err.toString(UTF_8).lines().toList();
    }

    @TempDir
    private Path directory;

    /**
     * Runs a command that does not exist, so 127 means that the settings were accepted, and nothing connects. {@code given} has variables
     * and options.
     */
    private InProcess.Answer run(String given) {
        Map<String, String> environment = new HashMap<>(Map.of("PGPASSWORD", "none"));
        List<String> words = new ArrayList<>(List.of("run"));
        for (String word : given.split(" ", -1)) {
            if (word.startsWith("--")) {
                words.add(word);
            } else {
                environment.put(word.split("=", 2)[0], word.split("=", 2)[1]);
            }
        }
        environment.putIfAbsent("HIGHLANDER_KEY", "relay");
        words.add(directory.resolve("none").toString());
        return InProcess.run(environment, words.toArray(String[]::new));
    }

    @Test
    void the_command_line_the_variables_and_the_file_are_checked() throws IOException {
        Path config = Files.writeString(directory.resolve("config"), "locks=file:///${DIR:-a}\n");

        assertThat(warnings(
                        Map.of("HIGHLANDER_NAMESPACE", "${STAGE}"),
                        "where",
                        "--config=" + config,
                        "--drivers=$(HOME)",
                        "a"))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("locks in ", "Stop all nodes"),
                        line -> assertThat(line).contains("HIGHLANDER_NAMESPACE", "${STAGE}", "Stop all nodes"),
                        line -> assertThat(line).contains("--drivers", "$(HOME)"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --local HIGHLANDER_NAMESPACE=$(STAGE)                                  | HIGHLANDER_NAMESPACE
            --local --key=a-${TENANT}                                              | --key
            --local --directory=/srv/${STAGE}                                      | --directory
            --cluster=${STAGE}                                                     | --cluster
            --cluster=a HIGHLANDER_SECRET=$(HIDDEN)                                | HIGHLANDER_SECRET
            HIGHLANDER_LOCKS=cluster://a?secret=${HIDDEN}&quorum=2                 | HIGHLANDER_LOCKS
            HIGHLANDER_LOCKS=${HIDDEN}                                             | HIGHLANDER_LOCKS
            --jdbc=jdbc:postgresql://127.0.0.1/a --jdbc-schema=${STAGE}            | --jdbc-schema
            DATABASE_URL=postgres://127.0.0.1/a --ledger=${STAGE}                  | --ledger
            DATABASE_URL=postgres://127.0.0.1/${HIDDEN}                            | DATABASE_URL
            --local HIGHLANDER_NAMSPACE=shop                                       | HIGHLANDER_NAMSPACE
            DATABASE_URL=postgres://127.0.0.1/a HIGHLANDER_LOCK=file:              | HIGHLANDER_LOCK
            DATABASE_URL=postgres://127.0.0.1/a HIGHLANDER_URL=redis://127.0.0.1   | HIGHLANDER_URL
            """)
    void a_node_is_refused_in_one_line_if_the_place_of_its_keys_is_in_doubt(String given, String culprit) {
        InProcess.Answer answer = run(given);

        assertThat(answer.status()).isEqualTo(64);
        assertThat(answer.err())
                .filteredOn(line -> line.contains(culprit))
                .singleElement()
                .asString()
                .contains("first")
                .doesNotContain("HIDDEN");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--local --node=${POD}",
                "--local HIGHLANDER_SECRET=${HIDDEN} HIGHLANDER_JDBC_SCHEMA=${A} HIGHLANDER_POSTGRES=postgres://${HIDDEN}",
                "--local DATABASE_URL=postgres://127.0.0.1/a HIGHLANDER_LOCK=file:",
                "--local --namespace=shop HIGHLANDER_NAMSPACE=shop",
                "--cluster=a HIGHLANDER_SECRET=k3Jq8Zp2${HIDDEN}",
                "HIGHLANDER_LOCKS=postgres://a:${HIDDEN}@127.0.0.1/b",
                "DATABASE_URL=postgres://127.0.0.1/a HIGHLANDER_URL=postgres://127.0.0.1/a"
            })
    void a_setting_that_leaves_no_doubt_gets_only_a_warning(String given) {
        InProcess.Answer answer = run(given);

        assertThat(answer.status()).as("%s", answer).isEqualTo(127);
        assertThat(answer.err()).hasSizeGreaterThan(1).noneMatch(line -> line.contains("HIDDEN"));
    }

    /** Root can read any file, but no user can tell what is behind a link that leads to itself. */
    @Test
    @NeedsUnix
    void a_node_does_not_fall_back_to_the_applications_database_beside_an_unreadable_configuration()
            throws IOException {
        Path config = Files.createSymbolicLink(directory.resolve("config"), Path.of("config"));
        Map<String, String> environment = Map.of("DATABASE_URL", "postgres://127.0.0.1/a", "PGPASSWORD", "none");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);

        assertThat(new Cli(environment, out, out, config)
                        .run("run", "--key=a", directory.resolve("none").toString()))
                .isEqualTo(64);
        assertThat(bytes.toString(UTF_8)).contains("DATABASE_URL", config.toString());
        assertThat(new Cli(environment, out, out, config).run("explain")).isZero();
    }

    @Test
    @NeedsUnix
    void the_agent_is_refused_too() throws IOException {
        Path jobs = Files.writeString(
                directory.resolve("jobs.yaml"),
                "jobs: {a: {shell: x, every: 1h, user: " + System.getProperty("user.name") + "}}");
        Files.setPosixFilePermissions(jobs, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> environment = Map.of("HIGHLANDER_NAMSPACE", "shop");

        assertThat(InProcess.output(environment, 64, "agent", jobs.toString())).contains("two copies");
        assertThat(InProcess.output(environment, 0, "agent", "--check", jobs.toString()))
                .contains("Did you mean");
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

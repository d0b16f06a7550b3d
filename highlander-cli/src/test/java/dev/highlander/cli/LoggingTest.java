package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What is written on standard error, and in which form. */
@NeedsUnix
class LoggingTest extends Commands {
    private static final Instant AT = Instant.parse("2026-01-02T03:04:05.678901Z");

    private Wrapper wrapper(Map<String, String> environment, String... args) throws IOException {
        return killLater(Wrapper.start(environment, args));
    }

    private static List<JsonNode> read(List<String> lines) {
        List<JsonNode> all =
                lines.stream().map(line -> JsonMapper.shared().readTree(line)).toList();
        assertThat(all).isNotEmpty().allSatisfy(line -> {
            assertThat(Instant.parse(line.get("time").asString())).isAfter(AT);
            assertThat(line.get("level").asString()).matches("[A-Z]+");
            assertThat(line.get("logger").asString()).isNotEmpty();
            assertThat(line.get("message").asString()).isNotEmpty();
        });
        return all;
    }

    @Test
    @Tag("thorough")
    void as_json_every_line_is_an_object_the_drivers_too() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        try {
            Wrapper run = wrapper(
                    Map.of("DATABASE_URL", server.libpqUrl(database)),
                    "run",
                    "--key",
                    "job",
                    "--node",
                    "node-a",
                    "--lease",
                    "8s",
                    "-vv",
                    "--log=json",
                    "--",
                    "sh",
                    "-c",
                    "exit 3");

            assertThat(run.await()).isEqualTo(3);

            List<JsonNode> lines = read(run.err());
            assertThat(lines)
                    .anyMatch(line -> line.get("logger").asString().startsWith("org.postgresql"))
                    .anyMatch(line -> line.get("logger").asString().startsWith("dev.highlander"));
            JsonNode running = lines.stream()
                    .filter(line -> line.get("message").asString().startsWith("running sh (token "))
                    .findFirst()
                    .orElseThrow();
            assertThat(running.get("logger").asString()).isEqualTo("highlander");
            assertThat(running.get("key").asString()).isEqualTo("job");
            assertThat(running.get("node").asString()).isEqualTo("node-a");
            assertThat(running.get("state").asString()).isEqualTo("RUNNING");
            assertThat(running.get("from").asString()).isEqualTo("STARTING");
            assertThat(running.get("reason").asString()).isEqualTo("STARTED");
            assertThat(running.get("token").isIntegralNumber()).isTrue();
        } finally {
            server.dropDatabase(database);
        }
    }

    @Test
    @Tag("thorough")
    void as_text_the_drivers_lines_look_like_all_others() throws Exception {
        Wrapper run = wrapper(
                Map.of("DATABASE_URL", "postgres://127.0.0.1:" + Ports.take() + "/x"),
                "run",
                "--key",
                "job",
                "--connect-timeout",
                "0",
                "-vv",
                "true");

        run.awaitErr("[UNREACHABLE]");
        run.awaitErr("DEBUG dev.highlander: ");
        run.signal("TERM");

        assertThat(run.await()).isEqualTo(143);
        assertThat(run.err())
                .anyMatch(line -> line.matches("20\\S+ DEBUG org\\.postgresql\\S+: .*"))
                .anyMatch(line -> line.matches("20\\S+ DEBUG dev.highlander: .*job.*"))
                .noneMatch(line -> line.matches("(FINE|INFO|WARNING|SEVERE): .*"));
    }

    /** SLF4J would tell of it by itself, on lines that are neither ours nor JSON. */
    @Test
    @Tag("thorough")
    void two_that_begin_to_log_at_once_are_nothing_to_tell_of() throws Exception {
        ProcessBuilder builder = Wrapper.builder(
                "run", "--key", "k", "--local", "--directory", directory.toString(), "-v", "--log=json", "--", "true");
        builder.command().add(1, "-Dslf4j.provider=" + BusyProvider.class.getName());
        Wrapper run = Wrapper.start(builder);
        killLater(run);

        assertThat(run.await()).isZero();
        assertThat(read(run.err()))
                .anyMatch(line -> line.get("message").asString().equals(BusyProvider.MEANWHILE));
    }

    @Test
    @Tag("thorough")
    void unless_asked_for_nothing_is_logged() throws Exception {
        Wrapper run =
                wrapper(Map.of(), "run", "--key", "k", "--local", "--directory", directory.toString(), "--", "true");

        assertThat(run.await()).isZero();
        assertThat(run.err())
                .filteredOn(line -> !line.startsWith("highlander: k: standing by")) // if the grant is slow
                .hasSize(2)
                .allMatch(line -> line.startsWith("highlander: "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run --log json --key k",
                "run --log=json --bogus",
                "status --log json --local --directory /dev/null",
            })
    void what_is_wrong_with_a_command_line_is_an_object_too(String line) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Cli cli = new Cli(Map.of(), System.out, new PrintStream(err, true, StandardCharsets.UTF_8));

        assertThat(cli.run(line.split(" "))).isEqualTo(64);

        assertThat(read(err.toString(StandardCharsets.UTF_8).lines().toList()))
                .singleElement()
                .satisfies(object -> {
                    assertThat(object.get("level").asString()).isEqualTo("ERROR");
                    assertThat(object.get("message").asString()).endsWith("shows all options.");
                });
    }

    @Test
    void the_format_may_be_a_variable_and_an_option_of_the_command_is_none() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(err, true, StandardCharsets.UTF_8);
        assertThat(new Cli(Map.of("HIGHLANDER_LOG", "json"), System.out, stream).run("run", "--bogus"))
                .isEqualTo(64);
        assertThat(new Cli(Map.of(), System.out, stream).run("run", "--", "x", "--log", "json"))
                .isEqualTo(64);

        List<String> lines = err.toString(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0)).startsWith("{");
        assertThat(lines.get(1)).startsWith("highlander: ");
    }
}

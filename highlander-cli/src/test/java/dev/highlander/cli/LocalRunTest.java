package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.InProcess.Answer;
import dev.highlander.cli.input.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code highlander run} and {@code status} as processes, with lock files. */
@NeedsUnix
@Tag("slow")
class LocalRunTest extends Commands {
    /** Says so, and runs until it is told to end. */
    private static final String UNTIL_TERM = "echo up; exec sleep 1000";

    private Wrapper wrapper(String... args) throws IOException {
        return killLater(Wrapper.start(args));
    }

    private Wrapper run(String key, String node, String... more) throws IOException {
        List<String> args = new ArrayList<>(
                List.of("run", "--local", "--directory", directory.toString(), "--key", key, "--node", node));
        args.addAll(Arrays.asList(more));
        return wrapper(args.toArray(String[]::new));
    }

    private Map<String, String> place() {
        return Map.of("HIGHLANDER_LOCKS", directory.toUri().toString());
    }

    private Answer ask(String... words) {
        return InProcess.run(place(), words);
    }

    private List<String> done(String... words) {
        return InProcess.ask(answer -> answer.status() == 0, place(), words).out();
    }

    private Wrapper shell(String key, String node, String script) throws IOException {
        return run(key, node, "--", "sh", "-c", script);
    }

    @Test
    @Tag("thorough")
    void one_runs_the_command_and_the_other_takes_over_when_it_stops() throws Exception {
        Wrapper first = shell("job", "node-a", UNTIL_TERM);
        first.awaitOut("up");
        Wrapper second = shell("job", "node-b", UNTIL_TERM);
        second.awaitErr("standing by: node-a holds the key since ");
        assertThat(second.out()).isEmpty();

        first.signal("TERM");

        second.awaitOut("up");
        assertThat(first.await()).isEqualTo(143);
        List<String> told = first.err().stream()
                .dropWhile(line -> line.contains("standing by")) // if the grant is slow
                .toList();
        assertThat(told.get(0)).matches("highlander: job: running sh \\(token [0-9]+\\)");
        assertThat(told.subList(1, 3))
                .containsExactly(
                        "highlander: job: stopping sh",
                        "highlander: job: sh ended with status 143 (signal 15); the key is released");
        second.signal("TERM");
        assertThat(second.await()).isEqualTo(143);
    }

    @Test
    @Tag("thorough")
    void a_script_hears_of_the_command_before_it_is_ready_and_before_the_key_is_released() throws Exception {
        Path log = directory.resolve("log");
        String script = "echo $HIGHLANDER_CHANGE $HIGHLANDER_KEY $HIGHLANDER_REASON $HIGHLANDER_STATUS >>" + log;
        Wrapper first = run("job", "node-a", "--on-change", "sleep 0.3; " + script, "--", "sh", "-c", UNTIL_TERM);
        first.awaitErr("running sh");
        assertThat(log).hasContent("waiting job\nstarted job\n");
        Wrapper second = shell("job", "node-b", "echo next >>" + log);
        second.awaitErr("standing by");

        first.signal("TERM");

        assertThat(second.await()).isZero();
        assertThat(log).hasContent("waiting job\nstarted job\nended job shutdown 143\nnext\n");
    }

    @Test
    @Tag("thorough")
    void a_script_is_waited_for_after_a_kill_too() throws Exception {
        Path log = directory.resolve("log");
        String script = "case $HIGHLANDER_CHANGE in ended) sleep 0.5; echo told >>" + log + ";; esac";
        String stubborn = "trap '' TERM; echo up; while :; do sleep 1000; done";
        Wrapper first = run("job", "node-a", "--grace", "200ms", "--on-change", script, "--", "sh", "-c", stubborn);
        first.awaitOut("up");
        Wrapper second = shell("job", "node-b", "echo next >>" + log);
        second.awaitErr("standing by");

        first.signal("TERM");

        assertThat(second.await()).isZero();
        assertThat(log).hasContent("told\nnext\n");
    }

    @ParameterizedTest
    @Tag("thorough")
    @CsvSource({"exit 255, 255", "kill -SEGV $$, 139"})
    void the_exit_status_is_the_commands(String script, int status) throws Exception {
        Wrapper run = shell("job", "node-a", script);

        assertThat(run.await()).isEqualTo(status);
        assertThat(run.err()).last().asString().contains("status " + status);
    }

    @Test
    void a_command_that_ends_releases_the_key_and_the_next_node_gets_a_greater_token() throws Exception {
        Wrapper first =
                shell("job", "node-a", "echo $HIGHLANDER_KEY $HIGHLANDER_NODE $HIGHLANDER_TOKEN; read go; exit 5");
        String earlier = first.awaitOut("job node-a ").substring(11);
        Wrapper second = shell("job", "node-b", "echo $HIGHLANDER_KEY $HIGHLANDER_NODE $HIGHLANDER_TOKEN; exit 6");
        second.awaitErr("standing by");

        first.write("go\n");

        assertThat(first.await()).isEqualTo(5);
        assertThat(second.await()).isEqualTo(6);
        String later = second.awaitOut("job node-b ").substring(11);
        assertThat(Long.parseLong(later)).isGreaterThan(Long.parseLong(earlier));
    }

    @Test
    void standard_input_and_all_words_after_the_program_pass_through() throws Exception {
        Wrapper run = run(
                "job", "node-a", "sh", "-c", "printf '%s|' \"$@\"; cat", "sh", "@file", "--", "-v", "a b", "", "--key");
        run.write("typed\n");

        assertThat(run.await()).isZero();
        assertThat(run.out()).containsExactly("@file|--|-v|a b||--key|typed");
    }

    @Test
    @Tag("thorough")
    void the_key_is_released_only_when_the_command_is_dead() throws Exception {
        Path log = directory.resolve("log");
        Wrapper first = run(
                "job",
                "node-a",
                "--grace=1m",
                "sh",
                "-c",
                "trap 'sleep 1; echo a-end >>" + log + "; exit 0' TERM; echo up; while :; do sleep 0.1; done");
        first.awaitOut("up");
        Wrapper second = shell("job", "node-b", "echo b-start >>" + log);
        second.awaitErr("standing by");

        first.signal("TERM");

        assertThat(second.await()).isZero();
        assertThat(log).hasContent("a-end\nb-start\n");
        assertThat(first.await())
                .as("the status of a command that ends well when asked")
                .isZero();
    }

    @Test
    @Tag("thorough")
    void a_command_that_ignores_term_is_killed_after_its_grace_and_only_then_released() throws Exception {
        Wrapper first = run(
                "job",
                "node-a",
                "--grace",
                "300ms",
                "--",
                "sh",
                "-c",
                "trap '' TERM; echo up $$; while :; do sleep 0.1; done");
        String pid = first.awaitOut("up ").substring(3);
        Wrapper second = shell("job", "node-b", "kill -0 " + pid + " && echo alive || echo gone");
        second.awaitErr("standing by");

        first.signal("TERM");

        assertThat(first.await()).isEqualTo(137);
        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("gone");
    }

    @Test
    @Tag("thorough")
    void a_script_without_its_interpreter_is_refused_before_the_key_is_claimed() throws Exception {
        Path script = directory.resolve("script");
        Files.writeString(script, "#!/no/such/interpreter\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));

        Wrapper run = run("job", "node-a", "--", script.toString());

        assertThat(run.await()).isEqualTo(127);
        assertThat(run.err()).singleElement().asString().contains(script.toString(), "/no/such/interpreter");
        assertThat(ask("status", "--key", "job").status()).isEqualTo(ExitStatus.NOT_HELD);
    }

    @Test
    @Tag("thorough")
    void status_shows_who_holds_what() throws Exception {
        Wrapper holder = shell("job", "node-a", UNTIL_TERM);
        holder.awaitOut("up");

        Answer table = InProcess.ask(answer -> answer.out().size() == 2, place(), "status");
        assertThat(table.status()).isZero();
        assertThat(table.out()).hasSize(2);
        assertThat(table.out().get(0)).matches("KEY  STATE  NODE    SINCE +TOKEN +ADDRESS +WAITING");
        assertThat(table.out().get(1))
                .matches("job  held   node-a  20..-..-..T..:..:..Z  [0-9]+  pid " + holder.pid() + " +nobody");

        Answer json = ask("status", "--json");
        assertThat(json.status()).isZero();
        JsonNode root = JsonMapper.shared().readTree(String.join("\n", json.out()));
        assertThat(root.get("namespace").asString()).isEqualTo("default");
        JsonNode row = root.get("keys").get(0);
        assertThat(row.get("key").asString()).isEqualTo("job");
        assertThat(row.get("node").asString()).isEqualTo("node-a");
        assertThat(row.get("token").isIntegralNumber()).isTrue();
        assertThat(row.get("address").asString()).isEqualTo("pid " + holder.pid());
        assertThat(row.get("waiting")).isEmpty();
        assertThat(root.get("keys").size()).isEqualTo(1);

        assertThat(ask("status", "--key", "job").status()).isZero();
        assertThat(ask("status", "--key", "other").status()).isEqualTo(ExitStatus.NOT_HELD);
    }

    @Test
    @Tag("thorough")
    void only_equal_keys_of_one_namespace_exclude_each_other_and_a_standby_ends_when_asked() throws Exception {
        Wrapper holder = shell("job", "node-a", UNTIL_TERM);
        holder.awaitOut("up");

        assertThat(shell("#42", "node-a", "exit 3").await()).isEqualTo(3);
        assertThat(run("job", "node-a", "--namespace=other", "true").await()).isZero();
        Wrapper standby = shell("job", "node-b", UNTIL_TERM);
        standby.awaitErr("node-a holds the key");
        standby.signal("TERM");

        assertThat(standby.await()).isEqualTo(143);
        assertThat(standby.out()).isEmpty();
        assertThat(holder.isAlive()).isTrue();
    }

    @Test
    @Tag("thorough")
    void a_command_moves_to_the_node_that_is_named_and_back_when_that_steps_down() throws Exception {
        Wrapper a = shell("relay", "node-a", UNTIL_TERM);
        a.awaitOut("up");
        Wrapper b = shell("relay", "node-b", UNTIL_TERM);
        b.awaitErr("node-a holds the key");

        assertThat(done("move", "relay", "--to", "node-b"))
                .singleElement()
                .asString()
                .contains("node-b");
        b.awaitOut("up");
        done("step-down", "relay");
        a.awaitOutCount("up", 2);
        assertThat(ask("move", "relay", "--to", "node-c").status()).isEqualTo(ExitStatus.NOT_HELD);
    }

    @Test
    @Tag("thorough")
    void where_finds_a_command_until_its_node_is_drained_and_an_undrain_starts_it_again() throws Exception {
        Wrapper node = run("relay", "node-a", "--address", "http://10.0.0.5:8080", "sh", "-c", UNTIL_TERM);
        node.awaitOut("up");
        Answer where = InProcess.ask(answer -> answer.out().toString().contains("running"), place(), "where", "relay");
        assertThat(where.out().get(1)).startsWith("relay").contains("node-a", "http://10.0.0.5:8080");
        assertThat(done("where", "relay", "--only-address")).containsExactly("http://10.0.0.5:8080");

        done("drain", "node-a");
        node.awaitErr("node-a is drained");
        assertThat(done("status")).anyMatch(line -> line.contains("node-a is drained"));
        assertThat(InProcess.ask(answer -> answer.status() == ExitStatus.NOT_HELD, place(), "where", "relay")
                        .out())
                .isEmpty();

        done("undrain", "node-a");
        node.awaitOutCount("up", 2);
    }

    /** Lock files store a pause, but no step-down. */
    @Test
    @Tag("thorough")
    void with_stored_requests_only_a_node_refuses_a_step_down_and_obeys_a_pause() throws Exception {
        Wrapper node = run("job", "node-a", "--stored-requests-only", "sh", "-c", UNTIL_TERM);
        node.awaitOut("up");

        Answer refusal = InProcess.ask(answer -> answer.toString().contains("stored"), place(), "step-down", "job");
        assertThat(refusal.status()).isEqualTo(ExitStatus.NOT_HELD);
        assertThat(node.err()).noneMatch(line -> line.contains("stopping sh"));

        done("pause", "job");
        node.awaitErr("stopping sh");
        done("resume", "job");
        node.awaitOutCount("up", 2);
    }

    /**
     * A run must end with its command even if nobody reads its standard error, as when a log shipper hangs. Otherwise no service manager
     * restarts it, and the node no longer stands by.
     */
    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @Tag("thorough")
    @ValueSource(strings = {"--verbose", "--log=text"})
    void a_run_ends_although_its_standard_error_is_full(String option) throws IOException, InterruptedException {
        // Fills the pipe to the last byte, and waits for nobody.
        String fill = "exec 3>&2; dd if=/dev/zero of=/proc/self/fd/3 bs=1 oflag=nonblock 2>/dev/null; exit 3";
        List<String> args =
                new ArrayList<>(List.of("run", "--local", "--directory", directory.toString(), "--key", "job", option));
        args.addAll(List.of("--", "sh", "-c", fill));
        Process run = Wrapper.builder(args.toArray(String[]::new)).start();
        try {
            assertThat(run.waitFor(120, TimeUnit.SECONDS)).isTrue();
            assertThat(run.exitValue()).isEqualTo(3);
        } finally {
            run.toHandle().destroyForcibly();
        }
    }
}

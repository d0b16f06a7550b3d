package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.guard.Tree;
import dev.highlander.cli.input.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code highlander run} and {@code status} as processes, with lock files. */
class LocalRunTest {
    /** Says so, and runs until it is told to end. */
    private static final String UNTIL_TERM = "echo up; exec sleep 1000";

    @TempDir
    private Path directory;

    private final List<Wrapper> started = new ArrayList<>();

    @BeforeEach
    void keepStrangersOut() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }

    @AfterEach
    void killAll() {
        started.forEach(Wrapper::close);
    }

    private Wrapper wrapper(String... args) throws IOException {
        Wrapper wrapper = Wrapper.start(args);
        started.add(wrapper);
        return wrapper;
    }

    private Wrapper run(String key, String node, String... more) throws IOException {
        List<String> args = new ArrayList<>(
                List.of("run", "--local", "--directory", directory.toString(), "--key", key, "--node", node));
        args.addAll(Arrays.asList(more));
        return wrapper(args.toArray(String[]::new));
    }

    private Wrapper shell(String key, String node, String script) throws IOException {
        return run(key, node, "--", "sh", "-c", script);
    }

    private Wrapper status(String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of("status", "--local", "--directory", directory.toString()));
        args.addAll(Arrays.asList(more));
        return wrapper(args.toArray(String[]::new));
    }

    @Test
    @Tag("thorough")
    void where_shows_the_node_and_its_published_address() throws Exception {
        Wrapper holder = run("relay", "node-a", "--address", "http://10.0.0.5:8080", "--", "sh", "-c", UNTIL_TERM);
        holder.awaitOut("up");

        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            Wrapper table = ask("where", "relay");
            assertThat(table.await()).isZero();
            assertThat(table.out().get(1)).startsWith("relay").contains("running", "node-a", "http://10.0.0.5:8080");
        });
        assertThat(done("where", "relay", "--only-address")).containsExactly("http://10.0.0.5:8080");

        holder.signal("TERM");
        assertThat(holder.await()).isEqualTo(143);
        Wrapper nobody = ask("where", "relay");
        assertThat(nobody.await()).isEqualTo(ExitStatus.NOT_HELD);
        assertThat(nobody.out()).isEmpty();
    }

    @Test
    @Tag("thorough")
    void a_command_moves_to_the_node_that_is_named_and_back_when_that_steps_down() throws Exception {
        Wrapper a = run("relay", "node-a", "--", "sh", "-c", UNTIL_TERM);
        a.awaitOut("up");
        Wrapper b = run("relay", "node-b", "--", "sh", "-c", UNTIL_TERM);
        b.awaitErr("node-a holds the key");

        assertThat(done("move", "relay", "--to", "node-b")).containsExactly("node-b has relay.");
        b.awaitOut("up");
        a.awaitErr("asked this node to leave the key to others");

        assertThat(done("step-down", "relay")).containsExactly("node-b leaves relay to other nodes.");
        a.awaitOutCount("up", 2);

        Wrapper nobody = ask("move", "relay", "--to", "node-c");
        assertThat(nobody.await()).isEqualTo(ExitStatus.NOT_HELD);
        assertThat(nobody.err()).last().asString().contains("node-c does not wait for the key relay");
    }

    @Test
    @Tag("thorough")
    void a_drained_node_runs_nothing_until_it_is_undrained() throws Exception {
        Wrapper a = run("relay", "node-a", "--", "sh", "-c", UNTIL_TERM);
        a.awaitOut("up");

        assertThat(done("drain", "node-a")).containsExactly("node-a is drained.");
        a.awaitErr("the node node-a is drained since");
        Wrapper status = wrapper("status", "--local", "--directory", directory.toString());
        assertThat(status.await()).isZero();
        assertThat(status.out()).last().asString().startsWith("The node node-a is drained since ");

        assertThat(done("undrain", "node-a")).containsExactly("node-a claims its keys again.");
        a.awaitOutCount("up", 2);
    }

    /** Asks again if the machine is so busy that a node has not answered in time. */
    private List<String> done(String command, String key, String... more) throws Exception {
        Wrapper last = ask(command, key, more);
        for (int left = 10; last.await() == ExitStatus.NOT_HELD && left > 0; left--) {
            last = ask(command, key, more);
        }
        assertThat(last.await()).as("%s", last.err()).isZero();
        return last.out();
    }

    private Wrapper ask(String command, String key, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of(command, key, "--local", "--directory", directory.toString()));
        args.addAll(Arrays.asList(more));
        return wrapper(args.toArray(String[]::new));
    }

    @Test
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
        assertThat(told.get(0)).matches("highlander: job: running sh \\(term [0-9]+\\)");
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
        Wrapper first = run("job", "node-a", "--on-change", "sleep 1; " + script, "--", "sh", "-c", UNTIL_TERM);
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

    @Test
    @Tag("thorough")
    void different_keys_run_at_once() throws Exception {
        Wrapper one = shell("one", "node-a", UNTIL_TERM);
        Wrapper two = shell("two", "node-a", UNTIL_TERM);

        one.awaitOut("up");
        two.awaitOut("up");
        assertThat(one.isAlive()).isTrue();
    }

    @Test
    @Tag("thorough")
    void the_key_is_logged_at_debug_when_it_starts() throws Exception {
        Wrapper run = run("mail-relay", "node-a", "-vv", "true");

        assertThat(run.await()).isZero();
        assertThat(run.err()).anyMatch(line -> line.matches(".* DEBUG dev.highlander: .*mail-relay on node-a.*"));
    }

    @Test
    @Tag("thorough")
    void a_namespace_keeps_keys_apart() throws Exception {
        Wrapper one = run("job", "node-a", "--namespace", "x", "sh", "-c", UNTIL_TERM);
        Wrapper two = run("job", "node-a", "--namespace", "y", "sh", "-c", UNTIL_TERM);

        one.awaitOut("up");
        two.awaitOut("up");
        assertThat(one.isAlive()).isTrue();
    }

    @Test
    @Tag("thorough")
    void a_number_is_a_key_too() throws Exception {
        Wrapper first = shell("#42", "node-a", UNTIL_TERM);
        first.awaitOut("up");

        shell("#42", "node-b", UNTIL_TERM).awaitErr("standing by: node-a holds the key");
    }

    @ParameterizedTest
    @Tag("thorough")
    @CsvSource(delimiter = '|', textBlock = """
            exit 0         | 0   | sh ended with status 0; the key is released
            exit 3         | 3   | sh ended with status 3; the key is released
            exit 255       | 255 | sh ended with status 255; the key is released
            kill -KILL $$  | 137 | sh ended with status 137 (signal 9); the key is released
            kill -SEGV $$  | 139 | sh ended with status 139 (signal 11); the key is released
            """)
    void the_exit_status_is_the_commands(String script, int status, String told) throws Exception {
        Wrapper run = shell("job", "node-a", script);

        assertThat(run.await()).isEqualTo(status);
        assertThat(run.err()).last().isEqualTo("highlander: job: " + told);
    }

    @Test
    void a_command_that_ends_releases_the_key_and_the_next_node_runs_it() throws Exception {
        Wrapper first = shell("job", "node-a", "echo up; read go; exit 5");
        first.awaitOut("up");
        Wrapper second = shell("job", "node-b", "echo up; exit 6");
        second.awaitErr("standing by");

        first.write("go\n");

        assertThat(first.await()).isEqualTo(5);
        assertThat(second.await()).isEqualTo(6);
    }

    @Test
    void arguments_and_standard_input_pass_through() throws Exception {
        Wrapper run = run(
                "job",
                "node-a",
                "--",
                "sh",
                "-c",
                "printf '%s|' \"$@\"; cat",
                "sh",
                "@file",
                "--",
                "-v",
                "a b",
                "",
                "--key");
        run.write("typed\n");

        assertThat(run.await()).isZero();
        assertThat(run.out()).containsExactly("@file|--|-v|a b||--key|typed");
    }

    @Test
    @Tag("thorough")
    void options_after_the_command_are_its_own() throws Exception {
        Wrapper run = run("job", "node-a", "echo", "--key", "other", "--help");

        assertThat(run.await()).isZero();
        assertThat(run.out()).containsExactly("--key other --help");
    }

    @Test
    void the_command_is_handed_its_term() throws Exception {
        String script = "echo $HIGHLANDER_KEY $HIGHLANDER_NODE $HIGHLANDER_TOKEN";
        Wrapper first = shell("job", "node-a", script);
        assertThat(first.await()).isZero();
        Wrapper second = shell("job", "node-b", script);
        assertThat(second.await()).isZero();

        String[] one = first.out().get(0).split(" ");
        String[] two = second.out().get(0).split(" ");
        assertThat(one).startsWith("job", "node-a");
        assertThat(two).startsWith("job", "node-b");
        assertThat(Long.parseLong(two[2])).isGreaterThan(Long.parseLong(one[2]));
    }

    @Test
    void the_key_is_released_only_when_the_command_is_dead() throws Exception {
        Path log = directory.resolve("log");
        Wrapper first = shell(
                "job",
                "node-a",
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
        assertThat(first.err()).contains("highlander: job: sh ended with status 137 (signal 9); the key is released");
        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("gone");
    }

    @Test
    @Tag("thorough")
    void the_commands_children_die_with_it() throws Exception {
        Wrapper run = shell("job", "node-a", "sleep 1000 & echo up $!; wait");
        long grandchild = Long.parseLong(run.awaitOut("up ").substring(3));

        run.signal("TERM");

        assertThat(run.await()).isEqualTo(143);
        assertThat(ProcessHandle.of(grandchild).filter(Tree::lives)).isEmpty();
    }

    @Test
    @Tag("thorough")
    void a_standby_ends_at_once_without_a_command() throws Exception {
        Wrapper first = shell("job", "node-a", UNTIL_TERM);
        first.awaitOut("up");
        Wrapper second = shell("job", "node-b", UNTIL_TERM);
        second.awaitErr("standing by");

        second.signal("TERM");

        assertThat(second.await()).isEqualTo(143);
        assertThat(second.out()).isEmpty();
        assertThat(first.isAlive()).isTrue();
    }

    @Test
    @Tag("thorough")
    void a_script_without_its_interpreter_is_refused_before_the_key_is_claimed() throws Exception {
        Path script = directory.resolve("script");
        Files.writeString(script, "#!/no/such/interpreter\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));

        Wrapper run = run("job", "node-a", "--", script.toString());

        assertThat(run.await()).isEqualTo(127);
        assertThat(run.err())
                .containsExactly("highlander: The command " + script + " names the interpreter /no/such/interpreter in"
                        + " its first line, which does not exist. Install it, or correct that line.");
        assertThat(status("--key", "job").await()).isEqualTo(ExitStatus.NOT_HELD);
    }

    @Test
    void status_shows_who_holds_what() throws Exception {
        Wrapper holder = shell("job", "node-a", UNTIL_TERM);
        holder.awaitOut("up");

        Wrapper table = status();
        assertThat(table.await()).isZero();
        assertThat(table.out()).hasSize(2);
        assertThat(table.out().get(0)).matches("KEY  STATE  NODE    SINCE +TOKEN +ADDRESS +WAITING");
        assertThat(table.out().get(1))
                .matches("job  held   node-a  20..-..-..T..:..:..Z  [0-9]+  pid " + holder.pid() + " +-");

        Wrapper json = status("--json");
        assertThat(json.await()).isZero();
        JsonNode root = JsonMapper.shared().readTree(String.join("\n", json.out()));
        assertThat(root.get("namespace").asString()).isEqualTo("default");
        JsonNode row = root.get("keys").get(0);
        assertThat(row.get("key").asString()).isEqualTo("job");
        assertThat(row.get("node").asString()).isEqualTo("node-a");
        assertThat(row.get("token").isIntegralNumber()).isTrue();
        assertThat(row.get("address").asString()).isEqualTo("pid " + holder.pid());
        assertThat(row.get("waiting").isNull()).isTrue();
        assertThat(root.get("keys").size()).isEqualTo(1);
    }

    @Test
    @Tag("thorough")
    void status_of_one_key_tells_by_its_exit_status_whether_it_is_held() throws Exception {
        Wrapper holder = shell("job", "node-a", UNTIL_TERM);
        holder.awaitOut("up");

        assertThat(status("--key", "job").await()).isZero();
        Wrapper other = status("--key", "other");
        assertThat(other.await()).isEqualTo(1);
        assertThat(other.out()).hasSize(1);
    }
}

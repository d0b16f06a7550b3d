package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.guard.Tree;
import dev.highlander.embedded.Ports;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Commands that take a while to come up, and commands that are run again; as processes, with lock files. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class ReadyRunTest extends Commands {
    private static final String STARTING = "highlander: job: starting sh (token ";
    private static final String RUNNING = "highlander: job: running sh (token ";

    private Wrapper run(String script, String... options) throws IOException {
        List<String> args =
                new ArrayList<>(List.of("run", "--local", "--directory", directory.toString(), "--key", "job"));
        args.addAll(Arrays.asList(options));
        args.addAll(List.of("--", "sh", "-c", script));
        return killLater(Wrapper.start(args.toArray(String[]::new)));
    }

    /** Touch {@code go} in the directory to have it go on. */
    private String untilGo() {
        return "until [ -e " + go() + " ]; do sleep 0.1; done; ";
    }

    private Path go() {
        return directory.resolve("go");
    }

    private static boolean hasErr(Wrapper run, String beginning) {
        return run.err().stream().anyMatch(line -> line.startsWith(beginning));
    }

    private static void end(Wrapper run) throws Exception {
        run.signal("TERM");
        assertThat(run.await()).isEqualTo(143);
    }

    @Test
    void a_command_runs_when_a_line_has_come_and_its_output_passes_through() throws Exception {
        Wrapper run = run(
                "echo not yet; printf 'now rea'; " + untilGo() + "echo 'dy (on 8080)'; echo more; exec sleep 1000",
                "--ready-when",
                "line:ready (on");
        run.awaitOut("not yet");
        run.awaitErr(STARTING);
        assertThat(hasErr(run, RUNNING)).isFalse();

        Files.createFile(go());

        run.awaitErr(RUNNING);
        run.awaitOut("more");
        end(run);
        assertThat(run.out()).containsExactly("not yet", "now ready (on 8080)", "more");
    }

    @Test
    void all_output_is_there_to_the_last_byte_when_the_command_ends() throws Exception {
        Wrapper run = run(
                "echo up; head -c 3000000 /dev/zero | tr '\\0' 'x' | fold -w 100; echo; echo end",
                "--ready-when",
                "line:up");

        assertThat(run.await()).isZero();

        assertThat(run.out()).hasSize(30_002).last().isEqualTo("end");
    }

    @Test
    void a_process_that_keeps_the_output_open_does_not_hold_up_the_end() throws Exception {
        Wrapper run =
                run("echo up; (setsid env -i sleep 1000 &); exit 3", "--ready-when", "line:up", "--grace", "200ms");

        assertThat(run.await()).isEqualTo(3);
        assertThat(run.out()).containsExactly("up");
    }

    @Test
    void a_command_runs_when_a_port_is_open() throws Exception {
        int port = Ports.take();
        Wrapper run = run("echo up; exec sleep 1000", "--ready-when", "port:127.0.0.1:" + port);
        run.awaitOut("up");
        run.awaitErr(STARTING);
        assertThat(hasErr(run, RUNNING)).isFalse();

        try (ServerSocket open = new ServerSocket(port)) {
            assertThat(open.isBound()).isTrue();
            run.awaitErr(RUNNING);
        }
        end(run);
    }

    @Test
    void a_command_runs_when_a_check_succeeds_which_knows_the_term() throws Exception {
        Wrapper run = run(
                "echo up; exec sleep 1000",
                "--ready-when",
                "command:test -e " + go() + " && test \"$HIGHLANDER_KEY\" = job");
        run.awaitOut("up");
        run.awaitErr(STARTING);
        assertThat(hasErr(run, RUNNING)).isFalse();

        Files.createFile(go());

        run.awaitErr(RUNNING);
        end(run);
    }

    @Test
    void a_command_that_is_not_ready_in_time_is_stopped_and_has_failed_with_status124() throws Exception {
        Wrapper run = run(
                "trap '' TERM; echo up $$; while :; do sleep 0.1; done",
                "--ready-when",
                "line:never",
                "--ready-timeout",
                "5s",
                "--grace",
                "200ms");
        long pid = Long.parseLong(run.awaitOut("up ").substring(3));

        assertThat(run.await()).isEqualTo(124);
        assertThat(ProcessHandle.of(pid).filter(Tree::lives)).isEmpty();
        assertThat(run.err()).last().asString().contains("not ready", "5 s");
        assertThat(hasErr(run, RUNNING)).isFalse();
    }

    @Test
    void a_command_that_ends_before_it_is_ready_ends_with_its_own_status() throws Exception {
        Wrapper run = run("exit 5", "--ready-when", "command:false");

        assertThat(run.await()).isEqualTo(5);
    }

    @Test
    void a_command_that_is_still_starting_is_stopped_like_any_other() throws Exception {
        Wrapper run = run("echo up; exec sleep 1000", "--ready-when", "command:sleep 1000");
        run.awaitOut("up");
        run.awaitErr(STARTING);

        end(run);

        assertThat(run.err()).contains("highlander: job: stopping sh");
    }

    @Test
    void without_a_guard_a_line_can_not_be_waited_for_which_is_said_before_the_command_runs() throws Exception {
        Wrapper run = Wrapper.start(
                Map.of(),
                "run",
                "--local",
                "--directory",
                directory.toString(),
                "--key=job",
                "--ready-when=line:x",
                "--guard-by=none",
                "sh");
        killLater(run);

        assertThat(run.await()).isEqualTo(64);
        assertThat(run.err()).singleElement().asString().contains("no guard");
    }

    @Test
    void on_failure_a_command_is_run_again_until_it_succeeds() throws Exception {
        Path count = directory.resolve("count");
        Wrapper run = run(
                "echo x >>" + count + "; test $(wc -l <" + count + ") -ge 6 || exit 4",
                "--restart",
                "on-failure",
                "--backoff",
                "10ms..20ms");

        assertThat(run.await()).isZero();

        assertThat(count).hasContent("x\n".repeat(6));
        assertThat(run.err()).filteredOn(line -> line.contains("status 4")).hasSize(5);
    }

    @Test
    void always_means_after_success_too_and_the_next_node_may_run_it() throws Exception {
        Wrapper first = run("echo up; " + untilGo(), "--restart", "always", "--node", "a", "--backoff", "1h..1h");
        first.awaitOut("up");
        Wrapper second = run("echo up; exec sleep 1000", "--restart", "always", "--node", "b");
        second.awaitErr("standing by: a holds the key");

        Files.createFile(go());

        second.awaitOut("up");
        first.awaitErr("status 0");
        assertThat(first.isAlive()).isTrue();
        end(first);
        end(second);
    }

    @Test
    void a_command_that_is_not_ready_is_run_again_if_that_is_wanted() throws Exception {
        Wrapper run = run(
                "echo up; exec sleep 1000",
                "--restart",
                "on-failure",
                "--backoff",
                "10ms",
                "--ready-when",
                "port:" + Ports.take(),
                "--ready-timeout",
                "300ms");

        run.awaitOutCount("up", 2);

        run.awaitErr("will be restarted");
        run.signal("TERM");
        run.await();
    }
}

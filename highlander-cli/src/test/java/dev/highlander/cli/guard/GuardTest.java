package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Commands;
import dev.highlander.cli.Wrapper;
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

/** What becomes of a command's processes when somebody in between is killed; as processes, with lock files. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class GuardTest extends Commands {

    private Wrapper run(Map<String, String> environment, String node, String... more) throws IOException {
        List<String> args = new ArrayList<>(
                List.of("run", "--local", "--directory", directory.toString(), "--key", "job", "--node", node));
        args.addAll(Arrays.asList(more));
        return killLater(Wrapper.start(environment, args.toArray(String[]::new)));
    }

    private Wrapper shell(String node, String script) throws IOException {
        return run(Map.of(), node, "--grace", "300ms", "--", "sh", "-c", script);
    }

    private Wrapper tree(String node) throws IOException {
        return shell(node, Tree.script());
    }

    @Test
    @Tag("thorough")
    void the_whole_tree_dies_with_a_killed_wrapper_and_only_then_the_next_node_starts() throws Exception {
        Wrapper first = tree("node-a");
        Tree tree = Tree.await(first).isWhole();
        Wrapper second = shell("node-b", tree.meet());
        second.awaitErr("standing by");

        long since = System.nanoTime();
        first.kill();

        tree.awaitDeath(since);
        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("done");
    }

    @Test
    @Tag("thorough")
    void the_next_node_meets_nobody_even_if_the_guard_is_killed_together_with_the_wrapper() throws Exception {
        Wrapper first = shell("node-a", "(setsid sh -c 'echo up $$; exec sleep 1000' &); exec sleep 1000");
        String pid = first.awaitOut("up ").substring(3);
        Wrapper second = shell("node-b", "grep -qs '^State:.[^ZX]' /proc/" + pid + "/status && echo met; echo done");
        second.awaitErr("standing by");

        Wrapper.freeze(first.pid()); // or it could notice the death of its guard, and stop the command itself
        first.guard().destroyForcibly();
        first.kill();

        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("done");
        assertThat(second.err()).anyMatch(line -> line.contains("left processes behind"));
    }

    @Test
    @Tag("thorough")
    void an_ordinary_stop_ends_the_whole_tree_too_and_only_then_the_next_node_starts() throws Exception {
        Wrapper first = tree("node-a");
        Tree tree = Tree.await(first).isWhole();
        ProcessHandle guard = first.guard();
        Wrapper second = shell("node-b", tree.meet());
        second.awaitErr("standing by");

        first.signal("TERM");

        assertThat(first.await()).isEqualTo(137);
        assertThat(tree.living()).isEmpty();
        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("done");
        guard.onExit().get(120, TimeUnit.SECONDS);
    }

    @Test
    @Tag("thorough")
    void a_killed_guard_is_noticed_and_the_command_runs_again_only_under_a_new_one() throws Exception {
        Wrapper run = tree("node-a");
        Tree tree = Tree.await(run).isWhole();
        ProcessHandle guard = run.guard();

        guard.destroyForcibly();

        run.awaitErr("highlander: job: the guard of sh was killed; stopping sh until a new guard is running");
        run.awaitErr("highlander: job: sh is stopped; standing by");
        assertThat(tree.living()).isEmpty();
        Tree again = Tree.await(run, 2).isWhole();
        assertThat(run.guard()).isNotEqualTo(guard);
        long since = System.nanoTime();
        run.kill();
        again.awaitDeath(since);
    }

    @Test
    @Tag("thorough")
    void a_killed_guard_of_a_standby_is_replaced() throws Exception {
        Wrapper first = shell("node-a", "echo up; exec sleep 1000");
        first.awaitOut("up");
        Wrapper second = tree("node-b");
        second.awaitErr("standing by");
        ProcessHandle guard = second.guard();
        guard.destroyForcibly();
        guard.onExit().get(120, TimeUnit.SECONDS);

        first.signal("TERM");

        Tree tree = Tree.await(second).isWhole();
        long since = System.nanoTime();
        second.kill();
        tree.awaitDeath(since);
    }

    @Test
    void the_guard_knows_no_secret_and_the_command_gets_no_more_than_is_documented() throws Exception {
        Wrapper run = run(
                Map.of("SOME_PASSWORD", "s3cret", "HIGHLANDER_GUARD", "outer"),
                "node-a",
                "--",
                "sh",
                "-c",
                "env | grep ^HIGHLANDER_ | sort; echo up; exec sleep 1000");
        run.awaitOut("up");

        assertThat(Files.readString(Path.of("/proc", Long.toString(run.guard().pid()), "environ")))
                .doesNotContain("s3cret");
        assertThat(run.out()).hasSize(5);
        assertThat(run.out().get(0)).matches("HIGHLANDER_GUARD=outer,[0-9a-f-]+");
        assertThat(run.out().subList(1, 3)).containsExactly("HIGHLANDER_KEY=job", "HIGHLANDER_NODE=node-a");
        assertThat(run.out().get(3)).startsWith("HIGHLANDER_TOKEN=");
    }

    @Test
    @Tag("thorough")
    void without_the_tools_of_a_guard_the_command_runs_only_if_that_risk_is_accepted() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Path sh = Files.writeString(bin.resolve("sh"), "#!/bin/sh\nexec /bin/sh \"$@\"\n");
        Files.setPosixFilePermissions(sh, PosixFilePermissions.fromString("rwx------"));

        Map<String, String> slim = Map.of("PATH", bin.toString());

        Wrapper refused = run(slim, "node-a", "--", "sh", "-c", "echo ran");
        assertThat(refused.await()).isEqualTo(71);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err().get(0)).contains("no guard", "grep -z", "--guard-by none");

        assertThat(run(slim, "node-a", "--guard-by=none", "--", "sh", "-c", "exit 3")
                        .await())
                .isEqualTo(3);
    }

    /**
     * The same key may be held in other lock files: another user's, or those of another directory of the same name. Its command must
     * not be killed as a leftover of an earlier holder.
     */
    @Test
    @Tag("thorough")
    void a_command_under_other_lock_files_is_left_alone() throws Exception {
        ProcessHandle one = runIn("a");

        ProcessHandle other = runIn("b");

        assertThat(Tree.lives(one)).isTrue();
        assertThat(Tree.lives(other)).isTrue();
    }

    private ProcessHandle runIn(String place) throws IOException, InterruptedException {
        Path locks = Files.createDirectories(directory.resolve(place).resolve("locks"));
        Files.setPosixFilePermissions(locks, PosixFilePermissions.fromString("rwx------"));
        Wrapper run = Wrapper.start(Wrapper.builder(
                        "run",
                        "--local",
                        "--directory",
                        "locks",
                        "--key",
                        "job",
                        "--",
                        "sh",
                        "-c",
                        "echo up $$; exec cat")
                .directory(locks.getParent().toFile()));
        killLater(run);
        long pid = Long.parseLong(run.awaitOut("up ").substring(3));
        return ProcessHandle.of(pid).orElseThrow();
    }

    /**
     * The scripts of {@code --on-change} inherit the mark by which the portable guard knows the command's processes. They must not be
     * stopped as leftovers of a short command.
     */
    @Test
    @Tag("thorough")
    void a_script_that_outlasts_the_command_is_not_the_commands() throws Exception {
        Path log = directory.resolve("log");
        String script = "trap 'echo stopped >>" + log + "' TERM; sleep 1; echo $HIGHLANDER_CHANGE >>" + log;
        try (Wrapper run = Wrapper.start(
                "run",
                "--local",
                "--directory",
                directory.toString(),
                "--key",
                "job",
                "--guard-by",
                "portable",
                "--on-change",
                script,
                "--",
                "true")) {

            assertThat(run.await()).isZero();
            assertThat(run.err()).noneMatch(line -> line.contains("left"));
            assertThat(log).hasContent("waiting\nstarted\nended\n");
        }
    }
}

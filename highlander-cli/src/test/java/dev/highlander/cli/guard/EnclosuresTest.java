package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Commands;
import dev.highlander.cli.Wrapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The means that hold a command's processes together, each on its own; as processes, with lock files. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class EnclosuresTest extends Commands {

    private String grace = "300ms";

    private List<String> arguments(GuardChoice enclosures, Path files, String... command) {
        List<String> args = new ArrayList<>(List.of("run", "--local", "--directory", files.toString(), "--key", "job"));
        args.addAll(
                List.of("-v", "--grace", grace, "--guard-by", enclosures.name().toLowerCase(Locale.ROOT), "--"));
        args.addAll(Arrays.asList(command));
        return args;
    }

    private Wrapper run(GuardChoice enclosures, String... command) throws IOException, InterruptedException {
        Machine.assumeMeans(enclosures);
        return killLater(Wrapper.start(arguments(enclosures, directory, command).toArray(String[]::new)));
    }

    private Wrapper shell(GuardChoice enclosures, String script) throws IOException, InterruptedException {
        return run(enclosures, "sh", "-c", script);
    }

    private Wrapper by(List<String> program, Path files, GuardChoice enclosures, String script) throws IOException {
        return killLater(Wrapper.startBy(
                program, arguments(enclosures, files, "sh", "-c", script).toArray(String[]::new)));
    }

    @ParameterizedTest
    @EnumSource(
            names = {"AUTO", "NONE"},
            mode = EnumSource.Mode.EXCLUDE)
    void the_whole_tree_dies_with_a_killed_wrapper(GuardChoice enclosures) throws Exception {
        Wrapper run = shell(enclosures, Tree.script());
        Tree tree = Tree.await(run).isWhole();
        ProcessHandle guard = run.guard();

        long since = System.nanoTime();
        run.kill();

        tree.awaitDeath(since);
        guard.onExit().get(120, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @EnumSource(
            names = {"AUTO", "NONE"},
            mode = EnumSource.Mode.EXCLUDE)
    void an_ordinary_stop_ends_the_whole_tree_and_the_status_is_the_commands(GuardChoice enclosures) throws Exception {
        Wrapper run = shell(enclosures, Tree.script());
        Tree tree = Tree.await(run).isWhole();
        ProcessHandle guard = run.guard();

        run.signal("TERM");

        assertThat(run.await()).isEqualTo(137);
        assertThat(tree.living()).isEmpty();
        guard.onExit().get(120, TimeUnit.SECONDS);
    }

    @Test
    void a_namespace_ends_even_if_the_guard_is_killed_together_with_the_wrapper() throws Exception {
        Wrapper run = shell(GuardChoice.NAMESPACE, Tree.script());
        Tree tree = Tree.await(run).isWhole();

        long since = System.nanoTime();
        run.guard().destroyForcibly();
        run.kill();

        tree.awaitDeath(since);
    }

    @ParameterizedTest
    @EnumSource(
            names = {"AUTO", "NONE"},
            mode = EnumSource.Mode.EXCLUDE)
    void signals_reach_the_command_and_it_is_not_killed_if_it_ends_when_asked(GuardChoice enclosures) throws Exception {
        grace = "30s";
        Wrapper run =
                shell(enclosures, "trap 'echo again' USR2; trap 'exit 5' TERM; echo up; while :; do sleep 0.05; done");
        run.awaitOut("up");

        run.signal("USR2");
        run.awaitOut("again");
        run.signal("TERM");

        assertThat(run.await()).isEqualTo(5);
    }

    @ParameterizedTest
    @EnumSource(
            names = {"AUTO", "NONE"},
            mode = EnumSource.Mode.EXCLUDE)
    void the_status_and_the_streams_are_the_commands_alone(GuardChoice enclosures) throws Exception {
        Machine.assumeMeans(enclosures);
        List<String> quiet = arguments(enclosures, directory, "sh", "-c", "cat; echo told >&2; kill -KILL $$");
        quiet.remove("-v");
        Wrapper run = Wrapper.start(quiet.toArray(String[]::new));
        killLater(run);
        run.write("typed\n");

        assertThat(run.await()).isEqualTo(137);
        assertThat(run.out()).containsExactly("typed");
        assertThat(run.err().stream().filter(line -> !line.contains("standing by")))
                .as("no shell in between has a word to say")
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).startsWith("highlander: job: running sh"),
                        line -> assertThat(line).isEqualTo("told"),
                        line -> assertThat(line).startsWith("highlander: ").contains("status 137"));
    }

    @ParameterizedTest
    @EnumSource(
            names = {"AUTO", "NONE"},
            mode = EnumSource.Mode.EXCLUDE)
    void a_daemon_ends_with_its_command(GuardChoice enclosures) throws Exception {
        Wrapper run = shell(
                enclosures,
                "(setsid sh -c 'trap \"\" TERM; echo daemon $$; while :; do sleep 0.1; done' &); read go; exit 4");
        ProcessHandle daemon = run.outside(
                        Long.parseLong(run.awaitOut("daemon ").substring(7)))
                .orElseThrow();
        assertThat(MarkedProcesses.lives(daemon)).isTrue();

        run.write("go\n");

        assertThat(run.await()).isEqualTo(4);
        assertThat(MarkedProcesses.lives(daemon)).isFalse();
    }

    @Test
    void as_the_first_process_of_a_container_which_inherits_what_the_command_leaves() throws Exception {
        Machine.assumeRoot();
        List<String> container = List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");
        List<String> trial = new ArrayList<>(container);
        trial.add("true");
        Machine.assumeWorks(trial.toArray(String[]::new));

        Wrapper run = by(
                container,
                directory,
                GuardChoice.AUTO,
                "(sleep 0 &); (setsid sh -c 'trap \"\" TERM; while :; do sleep 0.1; done' &); echo up; exit 4");

        assertThat(run.await()).isEqualTo(4);
    }

    @Test
    void a_control_group_is_removed_with_its_command_also_with_groups_inside() throws Exception {
        Machine.assumeMeans(GuardChoice.CGROUP);
        Path home = ControlGroups.open().home();
        String inside = "inner=" + home + "$(sed -n 's/^0:://p' /proc/self/cgroup | sed 's,.*/,/,')/inner;"
                + " mkdir $inner && echo $$ >$inner/cgroup.procs && echo in $inner; ";
        Wrapper ended = shell(GuardChoice.CGROUP, inside + "exit 3");
        assertThat(ended.await()).isEqualTo(3);
        Path first = Path.of(ended.out().get(0).substring(3));
        assertThat(first.getParent()).doesNotExist();

        Wrapper killed = shell(GuardChoice.CGROUP, inside + "exec sleep 1000");
        Path second = Path.of(killed.awaitOut("in ").substring(3));
        assertThat(second).exists();
        killed.kill();
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(second.getParent()).doesNotExist());
    }

    @Test
    void what_is_hidden_in_a_control_group_is_found_by_the_next_holder_if_nobody_is_left_to_kill_it() throws Exception {
        Wrapper first = shell(GuardChoice.CGROUP, Tree.script());
        Tree tree = Tree.await(first).isWhole();
        first.guard().destroyForcibly();
        first.kill();

        Wrapper second = shell(GuardChoice.CGROUP, tree.meet());

        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("done");
    }

    @Test
    void means_that_cannot_be_had_are_refused_and_the_strongest_that_can_is_taken() throws Exception {
        Machine.assumeRoot();
        Path own = Machine.ownOfNobody(directory);
        Wrapper forced = by(Machine.AS_NOBODY, own, GuardChoice.CGROUP, "echo up");
        assertThat(forced.await()).isEqualTo(71);
        assertThat(forced.err()).hasSize(1);
        assertThat(forced.err().get(0)).contains("--guard-by cgroup");
        assertThat(forced.out()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTO", "NAMESPACE"})
    void the_guard_of_an_ordinary_user_kills_the_tree_too(GuardChoice enclosures) throws Exception {
        Machine.assumeRoot();
        if (enclosures == GuardChoice.NAMESPACE) {
            Machine.assumeWorks(Stream.concat(
                            Machine.AS_NOBODY.stream(),
                            Stream.of(
                                    "unshare",
                                    "--user",
                                    "--map-current-user",
                                    "--pid",
                                    "--fork",
                                    "--mount-proc",
                                    "true"))
                    .toArray(String[]::new));
        }
        Wrapper run = by(Machine.AS_NOBODY, Machine.ownOfNobody(directory), enclosures, "id -u; " + Tree.script());
        Tree tree = Tree.await(run).isWhole();
        assertThat(run.out().get(0)).isEqualTo("65534");
        run.awaitErr("with this method: "
                + (enclosures == GuardChoice.AUTO
                        ? "portable:"
                        : "namespace: a process id namespace of their own, and a user"));

        long since = System.nanoTime();
        run.kill();

        tree.awaitDeath(since);
    }

    /** A process of another user, which nobody here can see, would run on when the key is released. */
    @Test
    void what_hides_processes_is_told() throws Exception {
        Machine.assumeRoot();
        String hide = "mount -t proc -o hidepid=2 proc /proc";
        Machine.assumeWorks("unshare", "-m", "sh", "-c", hide);
        List<String> inside = new ArrayList<>(List.of("unshare", "-m", "sh", "-c", hide + " && exec \"$@\"", "sh"));
        inside.addAll(Machine.AS_NOBODY);

        Wrapper run = by(inside, Machine.ownOfNobody(directory), GuardChoice.PORTABLE, "exit 3");

        assertThat(run.await()).isEqualTo(3);
        assertThat(run.err()).anyMatch(line -> line.contains("/proc hides"));
    }

    @Test
    void an_ordinary_user_with_a_group_of_its_own_has_this_means_too() throws Exception {
        Machine.assumeRoot();
        Machine.assumeMeans(GuardChoice.CGROUP);
        Path delegated = Files.createDirectory(ControlGroups.open().home().resolve("delegated-" + UUID.randomUUID()));
        try {
            for (Path one : List.of(delegated, delegated.resolve("cgroup.procs"))) {
                Files.setAttribute(one, "unix:uid", 65534);
            }
            List<String> inside = new ArrayList<>(
                    List.of("sh", "-c", "echo $$ >" + delegated + "/cgroup.procs && exec \"$@\"", "enter"));
            inside.addAll(Machine.AS_NOBODY);

            Wrapper run = by(inside, Machine.ownOfNobody(directory), GuardChoice.AUTO, Tree.script());
            Tree tree = Tree.await(run).isWhole();
            run.awaitErr("with this method: cgroup: each command has its own control group in " + delegated);
            long since = System.nanoTime();
            run.kill();

            tree.awaitDeath(since);
        } finally {
            killAll();
            Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> {
                Files.delete(delegated);
                return true;
            });
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {"AUTO", "NONE"},
            mode = EnumSource.Mode.EXCLUDE)
    void the_tree_dies_on_a_read_only_file_system_too(GuardChoice enclosures) throws Exception {
        Machine.assumeRoot();
        Machine.assumeWorks("unshare", "-m", "mount", "-o", "remount,ro,bind", "/");
        Machine.assumeMeans(enclosures);
        Path files = Files.createDirectory(directory.resolve("files"));
        String only = "mount -t tmpfs none " + files + " && chmod 700 " + files
                + " && mount -o remount,ro,bind / && exec \"$@\"";

        Wrapper run = by(
                List.of("unshare", "-m", "sh", "-c", only, "enter"),
                files,
                enclosures,
                "touch " + directory + "/x || echo read-only; " + Tree.script());
        Tree tree = Tree.await(run).isWhole();
        assertThat(run.out()).contains("read-only");
        long since = System.nanoTime();
        run.kill();

        tree.awaitDeath(since);
    }
}

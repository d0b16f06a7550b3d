package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.InProcess;
import dev.highlander.cli.Wrapper;
import dev.highlander.cli.guard.Machine;
import dev.highlander.cli.guard.Tree;
import dev.highlander.cli.run.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** An agent that runs as root, with jobs of another user. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class OtherUsersTest extends Agents {
    private Path own;

    @BeforeEach
    void makeFolderOfNobody() throws IOException {
        Machine.assumeRoot();
        own = Machine.ownOfNobody(directory);
    }

    private static Path file(Path path, String mode, String text) throws IOException {
        return Files.setPosixFilePermissions(Files.writeString(path, text), PosixFilePermissions.fromString(mode));
    }

    /** With LD_DEBUG_OUTPUT, the loader creates a file for each process, so the file's owner shows who had the variable. */
    @Test
    void no_root_process_sees_the_variables_of_a_command_a_hook_or_a_readiness_script() throws Exception {
        Path loaded = Machine.ownOfNobody(own);
        Path tools = Files.createDirectory(directory.resolve("tools"));
        file(tools.resolve("setpriv"), "rwx------", """
                #!/bin/sh
                echo "in $(pwd) with $* and $(env | tr '\\n' ' ')" >>"$0.log"
                exec %s "$@"
                """.formatted(
                        Program.find("setpriv", System.getenv()).orElseThrow()));
        file(directory.resolve("web.env"), "rw-------", "LD_LIBRARY_PATH=/of-the-job");
        file(directory.resolve("note"), "rwxr-xr-x", """
                #!/bin/sh
                echo "$1 $(id -un) $USER $LD_LIBRARY_PATH $(readlink /proc/$$/fd/0)$SECRET" >>notes
                """);
        write("""
                web:
                  restart: always
                  user: nobody
                  shell: echo opened >/dev/stderr && echo >/dev/stdout && note command; touch up; exec sleep 600
                  ready-when: 'command:test -e up && note ready'
                  on-change: 'echo >/dev/stderr && note ${HIGHLANDER_CHANGE:+hook}'
                  working-directory: DIR/own
                  environment-file: DIR/web.env
                  environment: &variables
                    LD_DEBUG: libs
                    LD_DEBUG_OUTPUT: DIR/own/own/process
                    PATH: /of-the-job:DIR:/usr/bin:/bin
                    HIGHLANDER_GUARD: of-the-job
                broken:
                  user: nobody
                  shell: echo cause; exit 1
                  every: 1d
                  on-failure: note $(cat) </dev/null
                  working-directory: DIR/own
                  environment-file: DIR/web.env
                  environment: *variables
                admin: {user: root, shell: 'echo "$(id -un) $LD_BIND_NOW"; exec sleep 600', environment: {LD_BIND_NOW: kept}, restart: always}
                """);
        Wrapper agent = agentBy(List.of("env", "PATH=" + tools + ":" + System.getenv("PATH")), "a");
        assertThat(agent.awaitOut("admin: ")).isEqualTo("admin: root kept");
        agent.awaitErr("web: running");
        agent.awaitErr("broken: the run has failed");
        agent.signal("TERM");
        assertThat(agent.await()).isZero();

        try (Stream<Path> files = Files.list(loaded)) {
            assertThat(files).extracting(file -> Files.getOwner(file).getName()).containsOnly("nobody");
        }
        assertThat(Files.readAllLines(tools.resolve("setpriv.log")))
                .hasSizeGreaterThanOrEqualTo(3)
                .allSatisfy(line -> assertThat(line).startsWith("in / ").doesNotContain("of-the-job", "LD_", "SECRET"));
        assertThat(Files.readAllLines(own.resolve("notes")))
                .containsAll(Stream.of("command", "ready", "hook", "cause")
                        .map(process -> process + " nobody nobody /of-the-job /dev/null")
                        .toList());
    }

    @Test
    void variables_arrive_unchanged_and_a_hook_writes_to_the_log_without_holding_it() throws Exception {
        String large = "x".repeat(90_000); // more than a pipe holds
        write("""
                copy:
                  user: nobody
                  command: [cp, /proc/self/environ, variables]
                  restart: never
                  working-directory: DIR/own
                  on-change: '(until [ -e go ] || [ ! -e "$PWD" ]; do sleep 0.2; done; echo late $(readlink /proc/self/fd/2)) &'
                  environment:
                    TEXT: " it's \\"$HOME\\" `id` \\\\ \\n}\\n\\u00c1\\u20ac\\t\\n"
                    _empty: ''
                    IFS: x
                    UID: '7'
                    HIGHLANDER_KEY: other
                    LARGE: %s
                """.formatted(large));
        Wrapper agent = agent("a");
        agent.awaitErr("status 0");
        Files.createFile(own.resolve("go"));

        Path log = Files.readSymbolicLink(Path.of("/proc/" + agent.pid() + "/fd/2"));
        assertThat(agent.awaitErr("late pipe:")).doesNotContain(log.toString());
        assertThat(Files.readString(own.resolve("variables")).split("\0", -1))
                .contains("TEXT= it's \"$HOME\" `id` \\ \n}\nÁ€\t\n", "_empty=", "IFS=x", "UID=7")
                .contains("HIGHLANDER_KEY=copy", "LARGE=" + large)
                .noneMatch(variable -> variable.startsWith("EUID=") || variable.startsWith("OLDPWD="));
    }

    @Test
    void the_guard_kills_a_process_whose_name_looks_like_the_state_of_a_zombie() throws Exception {
        write("""
                odd:
                  restart: always
                  user: nobody
                  shell: setsid sh -c 'printf "a) Z\\nb" >/proc/$$/comm; echo up $$; kill -STOP $$' & exec sleep 600
                """);
        Wrapper agent = agent("a", "--guard-by", "portable");
        ProcessHandle odd = processOf(agent.awaitOut("odd: up"));
        try {
            agent.kill();
            await().atMost(1, TimeUnit.MINUTES).until(() -> !Tree.lives(odd));
        } finally {
            odd.destroyForcibly();
        }
    }

    @Test
    void the_check_reads_a_program_with_the_rights_of_its_user() throws Exception {
        Files.createSymbolicLink(own.resolve("link"), file(directory.resolve("closed"), "rwx------", "#!/of-root\n"));
        file(own.resolve("open"), "rwxr-xr-x", "#!/of-nobody\n");
        write(
                "link: {user: nobody, command: [DIR/own/link], restart: always}\nopen: {user: nobody, command: [DIR/own/open], restart: always}");

        assertThat(InProcess.output(Map.of(), 64, "agent", "--check", jobFile()))
                .contains("/of-nobody")
                .doesNotContain("/of-root");
    }
}

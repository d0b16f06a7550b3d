package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.guard.GuardMachine.KillTarget;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * A wrapper may be killed or frozen after it has started the command, but before it has told the guard which process that is. The
 * guard must still find a child of the command that has cleared its environment.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class UnnamedCommandTest {
    private final String cookie = "unnamed-" + UUID.randomUUID();
    private final List<ProcessHandle> tree = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                "sh",
                "-c",
                "env -i sh -c 'echo $$; while :; do sleep 0.3; done' & echo $$; while :; do sleep 0.3; done");
        command.environment().put(MarkedProcesses.VARIABLE, cookie);
        BufferedReader said = command.start().inputReader();
        for (int i = 0; i < 2; i++) {
            tree.add(ProcessHandle.of(Long.parseLong(said.readLine())).orElseThrow());
        }
    }

    @AfterEach
    void end() {
        tree.forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void the_shell_finds_its_children_all_the_same() throws Exception {
        Guard guard = ShellGuard.start(Map.of());
        guard.order(cookie);
        guard.order("starting");

        guard.strike();

        assertThat(tree).noneMatch(MarkedProcesses::lives);
    }

    @Test
    void the_guard_that_listens_finds_the_children_of_an_unnamed_command() {
        TreeKiller.kill(new KillTarget(cookie, OptionalLong.empty(), null, "", false, OptionalLong.empty()), List.of());

        assertThat(tree).noneMatch(MarkedProcesses::lives);
    }
}

package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.guard.GuardMachine.KillTarget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guard must not end before a killed process is dead, even if it knows that process only as a child of the command. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
class SlowDeathTest {
    /** The child has no cookie, and dies slowly because the kernel must free its memory. */
    private static final String COMMAND = """
            env -i perl -e '$| = 1; $x = "x"; $x x= 4e8; print "$$\\n"; sleep' &
            wait""";

    private final String cookie = "slow-" + UUID.randomUUID();
    private Process command;
    private ProcessHandle child;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        Machine.assumeWorks("env", "-i", "perl", "-e", "1");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", COMMAND);
        builder.environment().put(MarkedProcesses.VARIABLE, cookie);
        command = builder.start();
        child = ProcessHandle.of(Long.parseLong(command.inputReader().readLine()))
                .orElseThrow();
    }

    @AfterEach
    void end() {
        if (child != null) {
            child.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_shell_waits_until_a_killed_process_is_dead(boolean named) throws Exception {
        Guard guard = ShellGuard.start(Map.of());
        guard.order(cookie);
        if (named) {
            guard.order("started " + command.pid());
        }

        guard.strike();

        assertThat(MarkedProcesses.lives(child)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_guard_that_listens_waits_until_a_killed_process_is_dead(boolean named) {
        TreeKiller.rehearse(nobody -> TreeKiller.kill(nobody, List.of()));
        OptionalLong pid = named ? OptionalLong.of(command.pid()) : OptionalLong.empty();

        TreeKiller.kill(new KillTarget(cookie, pid, null, "", false, OptionalLong.empty()), List.of());

        assertThat(MarkedProcesses.lives(child)).isFalse();
    }
}

package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The processes of a machine may not fit on one command line: with a small stack, 2200 are too many. A guard must still find those of
 * its command, or it would take the command for dead.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class GuardProcessSearchTest {
    /** The least that Linux gives to arguments and variables, whatever the stack. */
    private static final int ROOM = 128 * 1024;

    private static final int BYTES_A_PROCESS = 30;
    private static final int COMMANDS = 60;

    @TempDir
    private Path directory;

    @Test
    void all_of_a_command_is_found_and_killed() throws Exception {
        String cookie = "test-" + UUID.randomUUID();
        ProcessBuilder command = new ProcessBuilder(
                "sh", "-c", "for i in $(seq " + COMMANDS + "); do sleep 1000 >/dev/null & done; echo up; wait");
        command.environment().put(MarkedProcesses.VARIABLE, cookie);
        Process started = command.start();
        try {
            assertThat(started.inputReader().readLine()).isEqualTo("up");
            long processes;
            try (Stream<Path> all = Files.list(Path.of("/proc"))) {
                processes = all.filter(one -> one.getFileName().toString().matches("[0-9]+"))
                        .count();
            }
            // Leaves room for a third of them, beside the script of the guard.
            String rest = "ulimit -S -s 256; pad=$((" + ROOM + " - ${#GUARD} - ${#PATH} - 600 - "
                    + processes * BYTES_A_PROCESS / 3 + ")); export PAD=$(printf \"%0${pad}d\" 0)";
            ShellGuard guard = ShellGuard.start(StartedBy.script(directory, rest));
            guard.order(cookie);

            guard.strike();

            assertThat(MarkedProcesses.of(cookie)).isEmpty();
        } finally {
            MarkedProcesses.of(cookie).forEach(ProcessHandle::destroyForcibly);
        }
    }
}

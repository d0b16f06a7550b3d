package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.guard.GuardMachine.KillTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Linux shows a process as a zombie once its main thread has ended, although other threads run on. The key must not be released while
 * they run.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class EndedMainThreadTest {
    private static final String PROGRAM = """
            import ctypes, threading, time
            threading.Thread(target=lambda: time.sleep(1000)).start()
            ctypes.CDLL(None).pthread_exit(None)
            """;

    private final String cookie = "test-" + UUID.randomUUID();
    private Process program;

    @BeforeEach
    void start() throws Exception {
        Machine.assumeWorks("sh", "-c", "python3 -c 'import ctypes, threading; ctypes.CDLL(None).pthread_exit'");
        ProcessBuilder builder = new ProcessBuilder("python3", "-c", PROGRAM);
        builder.environment().put(MarkedProcesses.VARIABLE, cookie);
        program = builder.start();
        Path stat = Path.of("/proc", Long.toString(program.pid()), "stat");
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> Files.readString(stat).contains(") Z "));
    }

    @AfterEach
    void end() {
        if (program != null) {
            program.destroyForcibly();
        }
    }

    @Test
    void the_key_is_not_released_while_it_runs() throws Exception {
        Process command = new ProcessBuilder("true").start();
        command.waitFor();
        ProcessTree tree = new ProcessTree("true", command, cookie, Enclosure.NONE);

        assertThat(tree.isGone()).isFalse();
        assertThat(tree.rest()).containsExactly(program.toHandle());
    }

    @Test
    void the_shell_kills_a_process_whose_main_thread_has_ended() throws Exception {
        Guard guard = ShellGuard.start(Map.of());
        guard.order(cookie);

        guard.strike();

        assertThat(program.waitFor(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void the_guard_that_listens_kills_a_process_whose_main_thread_has_ended() throws Exception {
        TreeKiller.kill(new KillTarget(cookie, OptionalLong.empty(), null, "", false, OptionalLong.empty()), List.of());

        assertThat(program.waitFor(1, TimeUnit.MINUTES)).isTrue();
    }
}

package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A shell ends when it can't start a process. The guard must survive a command that uses up all processes, or nothing would stop that
 * command after highlander is killed.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class GuardAtProcessLimitTest {
    private static final int MAX = 20;

    @TempDir
    private Path directory;

    private final String cookie = "test-" + UUID.randomUUID();
    /** A user of this test alone, since the limit counts all processes of a user. */
    private final String limited =
            "setpriv --reuid=" + ThreadLocalRandom.current().nextInt(1_000_000, 1_000_000_000)
                    + " --regid=65534 --clear-groups --inh-caps=-all -- prlimit --nproc=" + MAX + ":" + MAX;

    @BeforeEach
    void needsRoot() throws Exception {
        Machine.assumeRoot();
        Machine.assumeWorks("sh", "-c", limited + " true");
    }

    private ShellGuard guard() throws IOException, InterruptedException {
        ShellGuard guard = ShellGuard.start(StartedBy.script(directory, "set -- " + limited + " \"$@\""));
        guard.order(cookie);
        return guard;
    }

    /** A shell ends when it can't start the next one, and leaves the others behind. */
    private void takeAll() throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(
                        "sh", "-c", "exec " + limited + " sh -c 'while :; do sleep 1000 & done'")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        command.environment().put(MarkedProcesses.VARIABLE, cookie);
        assertThat(command.start().waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(MarkedProcesses.of(cookie)).hasSizeGreaterThan(MAX / 2);
    }

    private void killRest() throws IOException {
        MarkedProcesses.of(cookie).forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void a_guard_kills_when_its_orders_end() throws Exception {
        ShellGuard guard = guard();
        takeAll();
        try {
            guard.strike();

            assertThat(MarkedProcesses.of(cookie)).isEmpty();
        } finally {
            killRest();
        }
    }

    @Test
    void a_guard_takes_new_deadlines_and_lives_and_kills_at_the_last() throws Exception {
        ShellGuard guard = guard();
        guard.order("until " + (Deadline.nowCentis() + 100_000));
        takeAll();
        try {
            for (int i = 0; i < 3; i++) {
                guard.order("until " + (Deadline.nowCentis() + 200_000 + i));
            }
            guard.order("ended");
            assertThat(guard.failed().toCompletableFuture())
                    .as("still alive after the orders")
                    .isNotDone();
            guard.strike();

            assertThat(MarkedProcesses.of(cookie)).isEmpty();
        } finally {
            killRest();
        }
    }
}

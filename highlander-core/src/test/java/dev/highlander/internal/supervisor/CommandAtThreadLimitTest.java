package dev.highlander.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * At the limit of processes, no thread can start. A command whose start fails for that reason must not run on, because its key is
 * released.
 */
@EnabledOnOs(OS.LINUX)
class CommandAtThreadLimitTest {
    @Test
    void a_command_whose_start_fails_is_killed() throws Exception {
        AtomicReference<Process> started = new AtomicReference<>();
        ProcessStart exhausted = builder -> {
            started.set(builder.start());
            throw new OutOfMemoryError("unable to create native thread");
        };
        try {
            assertThatThrownBy(() -> exhausted.startOrKill(new ProcessBuilder("sleep", "1000")))
                    .isInstanceOf(OutOfMemoryError.class);
            assertThat(started.get().info().command())
                    .as("a dead process has none")
                    .isEmpty();
            assertThat(started.get().waitFor()).isEqualTo(137);
        } finally {
            started.get().destroyForcibly();
        }
    }

    @Test
    @Tag("thorough")
    void a_command_that_no_thread_can_wait_for_is_killed_with_its_descendants() throws Exception {
        Process process = new ProcessBuilder("sh", "-c", "sleep 1000 & echo $!; wait").start();
        ProcessHandle descendant = ProcessHandle.of(
                        Long.parseLong(process.inputReader().readLine()))
                .orElseThrow();

        assertThatThrownBy(() -> new CommandChild("sh", process, _ -> {
                    throw new OutOfMemoryError("unable to create native thread");
                }))
                .isInstanceOf(OutOfMemoryError.class);

        assertThat(process.exitValue()).isEqualTo(137);
        assertThat(descendant.info().command()).as("a dead process has none").isEmpty();
    }
}

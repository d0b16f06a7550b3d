package dev.highlander.internal.supervisor;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * At the limit of processes, no thread can start. A command whose start fails for that reason must not run on, because its key is
 * released. And a command that waits for its descendants must still end.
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
    void a_command_ends_after_its_descendants() throws Exception {
        Process process = new ProcessBuilder("sh", "-c", "(trap '' TERM; echo ready; exec sleep 1000) & wait").start();
        assertThat(process.getInputStream().read()).isEqualTo('r');
        CountDownLatch asked = new CountDownLatch(1);
        Child child = new CommandChild("sh", process, work -> {
            asked.countDown();
            throw new OutOfMemoryError("unable to create native thread");
        });
        child.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        boolean wanted = asked.await(120, SECONDS);
        child.kill(StopReason.SHUTDOWN);
        assertThat(wanted).isTrue();
        assertThat(child.ended().toCompletableFuture().get(120, SECONDS))
                .isEqualTo(Exit.stopped().withStatus(143));
    }
}

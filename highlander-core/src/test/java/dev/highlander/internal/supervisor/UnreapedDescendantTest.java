package dev.highlander.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testlog.BusyCommonPool;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A JVM that is the first process of a container inherits the orphans of its commands, and never reaps them. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class UnreapedDescendantTest {
    static final class FirstProcess {
        private FirstProcess() {}

        public static void main(String[] args) throws Exception {
            try (var _ = new BusyCommonPool()) {
                Process process = new ProcessBuilder("sh", "-c", "sleep 1000 & echo ready; exec sleep 1000").start();
                var _ = process.inputReader().readLine();
                Child child = new CommandChild(
                        "sh", process, Thread.ofPlatform().daemon().factory());
                child.kill(StopReason.SHUTDOWN);
                System.out.println("status "
                        + child.ended()
                                .toCompletableFuture()
                                .get(60, TimeUnit.SECONDS)
                                .status());
            }
        }
    }

    @Test
    void a_command_ends_although_its_orphan_stays_a_zombie_and_the_common_pool_is_busy() throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "unshare -pf --mount-proc true")
                                .start()
                                .waitFor()
                        == 0,
                "This test needs root, and namespaces of processes.");
        Process jvm = new ProcessBuilder(
                        "unshare",
                        "-pf",
                        "--mount-proc",
                        "--kill-child",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FirstProcess.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(jvm.inputReader().readAllAsString()).contains("status OptionalInt[137]");
    }
}

package dev.highlander.cli.guard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The children of a namespace's first process can write until the kernel has ended that process, so the guard must find them. Ordinary
 * processes stand for the namespace here, since the kernel does not kill the children of those.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class NamespaceChildrenTest {
    @TempDir
    private Path directory;

    private Process outside;
    private ShellGuard guard;
    private ProcessHandle guardProcess;

    @BeforeEach
    void start() throws Exception {
        String first = "sleep 1000 >/dev/null & echo $!; wait";
        outside = new ProcessBuilder("sh", "-c", "read go; sh -c '" + first + "' & wait").start();
        Path file = directory.resolve("pid");
        guard = ShellGuard.start(StartedBy.script(directory, "echo $$ >" + file));
        guardProcess =
                ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).orElseThrow();
        guard.order("test-" + UUID.randomUUID());
        guard.order("namespace yes");
    }

    @AfterEach
    void end() {
        outside.descendants().forEach(ProcessHandle::destroyForcibly);
        outside.destroyForcibly();
    }

    private ProcessHandle fork() throws IOException {
        outside.getOutputStream().write('\n');
        outside.getOutputStream().flush();
        return ProcessHandle.of(Long.parseLong(outside.inputReader().readLine()))
                .orElseThrow();
    }

    private void assertKilled(ProcessHandle child) throws InterruptedException {
        guard.strike();

        try {
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !MarkedProcesses.lives(child));
        } finally {
            child.destroyForcibly();
        }
    }

    @Test
    void the_children_of_the_first_process_are_killed() throws Exception {
        ProcessHandle child = fork();
        guard.order("started " + outside.pid());

        assertKilled(child);
    }

    @Test
    void the_children_are_killed_if_the_first_process_comes_after_the_order() throws Exception {
        guard.order("started " + outside.pid());
        guard.order("until " + (Deadline.nowCentis() + 100_000));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> guardProcess.children().findAny().isPresent()); // a timer, after the orders before it

        assertKilled(fork());
    }
}

package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The guard of an agent, after runs have ended. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class OpenRunsTest {
    private final String cookie = "test-" + UUID.randomUUID();
    private final List<ProcessHandle> started = new ArrayList<>();
    private ShellGuard guard;
    private ProcessHandle shell;

    @BeforeEach
    void startGuard(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("pid");
        guard = ShellGuard.start(StartedBy.script(directory, "echo $$ >" + file));
        shell = ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).orElseThrow();
        guard.order(cookie);
    }

    @AfterEach
    void killAll() {
        guard.done();
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private ProcessHandle carrier(String variable, long run) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sleep", "600");
        builder.environment().put(variable, "outer," + cookie + OpenRuns.suffix(run) + ",inner");
        ProcessHandle process = builder.start().toHandle();
        started.add(process);
        return process;
    }

    @Test
    void only_the_guards_variable_with_an_open_run_marks_a_process() throws Exception {
        OpenRuns runs = new OpenRuns(guard);
        long open = runs.begin();
        long ended = runs.begin();
        runs.end(ended);
        ProcessHandle copy = carrier(MarkedProcesses.VARIABLE, ended);
        ProcessHandle other = carrier("OLD_" + MarkedProcesses.VARIABLE, open);
        carrier(MarkedProcesses.VARIABLE, open);
        for (int i = 0; i < 40; i++) { // more than are announced in advance
            carrier(MarkedProcesses.VARIABLE, runs.begin());
        }

        guard.strike();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(started).filteredOn(MarkedProcesses::lives).containsExactly(copy, other));
    }

    @Test
    void an_idle_guard_has_no_timer_that_could_outlive_it() throws Exception {
        AtomicReference<Duration> left = new AtomicReference<>(Duration.ofHours(1));
        Deadline deadline = new Deadline(left::get, Duration.ZERO, guard);
        deadline.sendToGuard();
        await().atMost(Duration.ofMinutes(1)).until(() -> shell.children().count() == 1);

        left.set(Duration.ofNanos(Long.MAX_VALUE));
        deadline.sendToGuard();

        await().atMost(Duration.ofMinutes(1)).until(() -> shell.children().count() == 0);
    }
}

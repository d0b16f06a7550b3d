package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.cli.run.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A machine that boots or swaps is slow to start programs. The command must not lose its protection for that. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class SlowGuardTest {
    @TempDir
    private Path directory;

    /** Runs a script on a machine where the first start of {@code tool} takes 12 s. */
    private Wrapper runWithSlow(String tool, String guardBy, String script) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Path slow = Files.createDirectory(directory.resolve("bin")).resolve(tool);
        Path real = Program.find(tool, System.getenv()).orElseThrow();
        Files.writeString(slow, """
                #!/bin/sh
                PATH=/bin:/usr/bin
                mkdir "$0.started" 2>/dev/null && sleep 12
                exec %s "$@"
                """.formatted(real));
        Files.setPosixFilePermissions(slow, PosixFilePermissions.fromString("rwx------"));
        Map<String, String> environment = Map.of("PATH", slow.getParent() + ":" + System.getenv("PATH"));
        String place = "--directory=" + directory;
        return Wrapper.start(environment, "run", "--local", place, "--key=job", guardBy, "--", "sh", "-c", script);
    }

    @Test
    void a_guard_that_starts_late_still_kills_the_command() throws Exception {
        try (Wrapper run = runWithSlow("setsid", "--guard-by=auto", Tree.script())) {
            Tree tree = Tree.await(run).isWhole();
            assertThat(run.err()).noneMatch(line -> line.contains("no guard"));

            long since = System.nanoTime();
            run.kill();

            tree.awaitDeath(since);
        }
    }

    @Test
    void a_mark_that_is_set_late_still_reaches_the_command() throws Exception {
        try (Wrapper run = runWithSlow("prlimit", "--guard-by=portable", "cat /proc/self/limits")) {
            assertThat(run.await()).isZero();

            assertThat(MarkedProcesses.limitOfLocks(String.join("\n", run.out())))
                    .matches(PortableEnclosures::isMark);
        }
    }
}

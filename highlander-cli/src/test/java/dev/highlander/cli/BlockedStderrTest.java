package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A run must end with its command even if nobody reads its standard error, as when a log shipper hangs. Otherwise no service manager
 * restarts it, and the node no longer stands by.
 */
@EnabledOnOs(OS.LINUX)
class BlockedStderrTest {
    /** Fills the pipe to the last byte, and waits for nobody. */
    private static final String FILL =
            "exec 3>&2; dd if=/dev/zero of=/proc/self/fd/3 bs=1 oflag=nonblock 2>/dev/null; exit 3";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"--verbose", "--log=text"})
    void it_ends_with_its_command(String option) throws IOException, InterruptedException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        List<String> args =
                new ArrayList<>(List.of("run", "--local", "--directory", directory.toString(), "--key", "job", option));
        args.addAll(List.of("--", "sh", "-c", FILL));
        Process run = Wrapper.builder(args.toArray(String[]::new)).start();
        try {
            assertThat(run.waitFor(120, TimeUnit.SECONDS)).isTrue();
            assertThat(run.exitValue()).isEqualTo(3);
        } finally {
            run.toHandle().destroyForcibly();
        }
    }
}

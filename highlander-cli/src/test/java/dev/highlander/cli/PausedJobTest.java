package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nobody holds a paused key, so jobs with {@code --if-free} once waited for the end of the pause, and cron added more. */
class PausedJobTest {
    @TempDir
    private Path directory;

    @Test
    void a_job_that_does_not_wait_ends_while_its_key_is_paused() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        assertThat(new Cli(Map.of(), nowhere, nowhere)
                        .run("pause", "backup", "--force", "--local", "--directory", directory.toString()))
                .isZero();

        try (Wrapper job = Wrapper.start(
                "run", "--local", "--directory", directory.toString(), "--key", "backup", "--if-free", "--", "true")) {
            assertThat(job.awaitErr("; ending, since --if-free does not wait"))
                    .startsWith("highlander: backup: the key backup is paused since ");
            assertThat(job.await()).isEqualTo(75);
        }
    }
}

package dev.highlander.cli.jobfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.cli.NeedsUnix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An agent that runs as root must not run what another user has written. */
@NeedsUnix
class AsRootTest {
    private static final String JOBS = "jobs:\n  a:\n    shell: x\n    every: 1h\n    user: app\n";

    @TempDir
    private Path temporary;

    private Path directory;
    private Path file;

    @BeforeEach
    void write() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "Only root can give a file to another user.");
        directory = mode(Files.createDirectory(temporary.resolve("etc")), "755");
        file = mode(Files.writeString(directory.resolve("jobs.yaml"), JOBS), "644");
        assertThat(errors(file)).isEmpty();
    }

    private static Path mode(Path path, String octal) throws IOException {
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(octal, 8));
    }

    private static void giveAway(Path path) throws IOException {
        Files.setAttribute(path, "unix:uid", 4711, LinkOption.NOFOLLOW_LINKS);
    }

    private static String errors(Path path) {
        return String.join("\n", JobFile.read(path, true).errors());
    }

    @Test
    void a_job_needs_a_user() throws IOException {
        Files.writeString(
                file, "defaults: {user: app, restart: always}\njobs:\n  a: {shell: x}\n  b: {shell: x, user: ''}\n");

        assertThat(errors(file)).hasLineCount(1).contains(":4: The job \"b\" has no user");
        assertThat(JobFile.read(file, false).errors()).isEmpty();
    }

    @Test
    void a_file_that_others_can_write_is_refused() throws IOException {
        assertThat(errors(mode(file, "664"))).contains(file + " is writable");
        assertThat(errors(mode(file, "1646"))).contains(file + " is writable");
        giveAway(mode(file, "444"));

        assertThat(errors(file)).contains(file + " belongs to 4711");
        assertThat(JobFile.read(file, true).jobs()).isEmpty();
    }

    @Test
    void a_directory_that_others_can_write_is_refused_unless_it_is_sticky() throws IOException {
        mode(temporary, "777");
        assertThat(errors(file)).contains(temporary + " is writable");
        mode(temporary, "1777");
        assertThat(errors(file)).isEmpty();
        giveAway(directory);

        assertThat(errors(file)).contains(directory + " belongs to 4711");
    }

    @Test
    void each_link_on_the_way_is_checked() throws IOException {
        Path open = mode(Files.createDirectory(temporary.resolve("open")), "1777");
        Path middle = Files.createSymbolicLink(open.resolve("middle"), directory);
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("../open/middle/../etc/jobs.yaml"));
        assertThat(errors(link)).isEmpty();

        mode(open, "777");
        assertThat(errors(link)).contains(open + " is writable");
        mode(open, "1777");
        giveAway(middle);
        assertThat(errors(link)).contains(middle + " belongs to 4711");
        assertThat(errors(Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"))))
                .contains("form a loop");
    }

    @Test
    void an_environment_file_is_checked_with_the_job_file_and_at_each_read() throws IOException {
        Path variables = directory.resolve("env");
        Files.writeString(file, JOBS + "    environment-file: " + variables + "\n");
        assertThat(errors(file)).as("while it is missing").isEmpty();
        assertThatIOException()
                .isThrownBy(() -> EnvironmentFile.read(variables, true))
                .withMessageContaining("no such file");
        assertThat(EnvironmentFile.read(mode(Files.writeString(variables, "A=b"), "600"), true))
                .containsEntry("A", "b");
        giveAway(variables);

        assertThat(errors(file)).contains(":6: The environment file " + variables, "belongs to 4711");
        assertThatIOException()
                .isThrownBy(() -> EnvironmentFile.read(variables, true))
                .withMessageContaining("belongs to 4711");
    }
}

package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * If standard input is closed, as by {@code nohup highlander run ... <&-}, the file with Java's own classes gets its descriptor. The
 * command must not inherit that file as its input.
 */
@EnabledOnOs(OS.LINUX)
class ClosedStreamsTest {
    @TempDir
    private Path temp;

    private Path launcher;

    private static void program(Path file, String text) throws IOException {
        Files.writeString(Files.createDirectories(file.getParent()).resolve(file.getFileName()), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @BeforeEach
    void install() throws IOException {
        launcher = temp.resolve("home/bin/highlander");
        program(launcher, Files.readString(Path.of("..", "dist", "src", "main", "launcher", "highlander")));
        program(temp.resolve("jdk/bin/java"), """
                #!/bin/sh
                streams=$(for fd in 0 1 2; do readlink "/proc/$$/fd/$fd" || echo closed; done)
                echo "$streams" >"$STREAMS"
                """);
        Files.writeString(temp.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    }

    private List<String> streams(String redirections) throws Exception {
        Path found = temp.resolve("streams");
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "exec \"$0\" status " + redirections, launcher.toString());
        builder.environment().put("JAVA_HOME", temp.resolve("jdk").toString());
        builder.environment().put("HIGHLANDER_CACHE", "");
        builder.environment().put("STREAMS", found.toString());
        assertThat(builder.start().waitFor()).isZero();
        return Files.readAllLines(found);
    }

    @Test
    void a_closed_stream_is_an_empty_one() throws Exception {
        assertThat(streams("<&-").get(0)).isEqualTo("/dev/null");
        assertThat(streams(">&-").get(1)).isEqualTo("/dev/null");
        assertThat(streams("<&- >&- 2>&-")).containsOnly("/dev/null");
    }

    @Test
    void others_are_left_as_they_are() throws Exception {
        assertThat(streams("")).allMatch(stream -> stream.startsWith("pipe:"));
    }
}

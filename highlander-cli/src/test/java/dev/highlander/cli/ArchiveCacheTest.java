package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The class archives that the launcher makes in the background, with a script in the place of Java. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class ArchiveCacheTest {
    @TempDir
    private Path temp;

    private Path cache;
    private Path launcher;

    @BeforeEach
    void install() throws IOException {
        cache = Files.createDirectory(temp.resolve("cache"));
        launcher = Files.createDirectories(temp.resolve("home/bin")).resolve("highlander");
        Files.copy(Path.of("..", "dist", "src", "main", "launcher", "highlander"), launcher);
        Files.createFile(Files.createDirectory(temp.resolve("home/lib")).resolve("highlander.jar"));
        Path java = Files.createDirectories(temp.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                for word; do case $word in
                -XX:ArchiveClassesAtExit=*) cat /proc/self/oom_score_adj >"${word#*=}" ;;
                esac; done
                """);
        Files.writeString(temp.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
        for (Path program : List.of(launcher, java)) {
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private List<String> archives() throws IOException {
        try (Stream<Path> files = Files.list(cache)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** Each archive takes 11 MB. If memory is short while one is made, the system must not kill the command instead. */
    @Test
    void four_are_kept_and_the_process_that_makes_one_is_killed_first() throws Exception {
        for (int i = 1; i <= 6; i++) {
            Path old = Files.createFile(cache.resolve("classes-" + i + ".jsa"));
            Files.setLastModifiedTime(old, FileTime.from(Instant.parse("2020-01-0" + i + "T00:00:00Z")));
        }
        ProcessBuilder builder = new ProcessBuilder(launcher.toString(), "status").inheritIO();
        builder.environment()
                .putAll(Map.of("JAVA_HOME", temp.resolve("jdk").toString(), "HIGHLANDER_CACHE", cache.toString()));

        assertThat(builder.start().waitFor()).isZero();

        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(2))
                .until(() -> archives().stream().noneMatch(name -> name.contains("making"))
                        && archives().size() <= 4);
        assertThat(archives()).contains("classes-4.jsa", "classes-5.jsa", "classes-6.jsa");
        assertThat(archives())
                .anySatisfy(name -> assertThat(cache.resolve(name)).hasContent("1000\n"));
    }
}

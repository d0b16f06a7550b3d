package dev.highlander.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The sample lock service of the previous release, compiled against that release, serves the present command. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class ReleasedLockServiceIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SAMPLE = Version.COMMITS.get(Version.PREVIOUS) + ":samples/lock-service/src/main";

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path scratch;

    @AfterEach
    void stopAll() throws InterruptedException {
        for (Process process : processes) {
            process.destroy();
            process.waitFor();
        }
    }

    @Test
    void the_nodes_of_a_released_lock_service_run_and_its_visitors_get_answers() throws Exception {
        buildTheSample();
        Files.createDirectory(scratch.resolve("locks"));
        Path started = scratch.resolve("started");

        start(highlander(
                "run",
                "--key",
                "relay",
                "--node",
                "first",
                "--lease",
                "60s",
                "--",
                "sh",
                "-c",
                "touch \"$0\"; exec sleep 600",
                started.toString()));
        await().atMost(TIMEOUT).until(() -> Files.exists(started));

        assertThat(output(0, highlander("status"))).containsPattern("relay +held +first +- +1 ");
        assertThat(output(64, highlander("step-down", "relay"))).contains("carries no messages");
    }

    private void buildTheSample() throws Exception {
        String archive = scratch.resolve("sample.tar").toString();
        output(0, new ProcessBuilder("git", "-C", "../..", "archive", "--output=" + archive, SAMPLE));
        output(0, new ProcessBuilder("tar", "-xf", archive, "-C", scratch.toString()));
        Path sources = scratch.resolve("java");
        Path content = scratch.resolve("resources");
        Path provider = sources.resolve("com/example/folder/FolderProvider.java");
        tool("javac", "-proc:none", "-cp", Version.previous().jar(), "-sourcepath", sources, "-d", content, provider);
        tool("jar", "-cf", Files.createDirectory(scratch.resolve("drivers")).resolve("folder.jar"), "-C", content, ".");
    }

    private static void tool(String name, Object... arguments) {
        String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, words))
                .as(name)
                .isZero();
    }

    private ProcessBuilder highlander(String command, String... arguments) {
        List<String> words = new ArrayList<>(List.of(command, "--locks", "folder://" + scratch.resolve("locks")));
        words.addAll(List.of("--drivers", scratch.resolve("drivers").toString()));
        words.addAll(List.of(arguments));
        return Version.present().command(words);
    }

    private Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(Files.createTempFile(scratch, "process", ".log").toFile())
                .start();
        processes.add(process);
        return process;
    }

    private String output(int status, ProcessBuilder builder) throws Exception {
        Process process = start(builder);
        assertThat(process.onExit()).succeedsWithin(TIMEOUT);
        String output = Files.readString(builder.redirectOutput().file().toPath());
        assertThat(process.exitValue()).as(output).isEqualTo(status);
        return output;
    }
}

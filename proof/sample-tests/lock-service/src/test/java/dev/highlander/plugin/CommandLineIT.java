package dev.highlander.plugin;

import static dev.highlander.plugin.Sample.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Real processes of the command line find the sample's jar in the folder of {@code --drivers}. */
@EnabledOnOs(OS.LINUX)
class CommandLineIT {
    private static final Path COMMAND = Path.of("../../../highlander-cli/target/highlander.jar");
    private static final String TICK = "while :; do echo $HIGHLANDER_TOKEN >>\"$0\"; sleep 0.05; done";

    private final List<Process> processes = new ArrayList<>();
    private Path scratch;
    private Path folder;
    private Path drivers;
    private Path ticks;

    private record Call(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        String outputAfterExit(int status) throws IOException, InterruptedException {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("has ended")
                    .isTrue();
            assertThat(process.exitValue()).as(output()).isEqualTo(status);
            return output();
        }

        void awaitOutput(String text) {
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(output()).contains(text));
        }
    }

    @BeforeEach
    void installTheJar(@TempDir Path temporary) throws Exception {
        scratch = temporary;
        folder = Files.createDirectory(scratch.resolve("locks"));
        drivers = Files.createDirectory(scratch.resolve("drivers"));
        ticks = Files.createFile(scratch.resolve("ticks"));
        Files.copy(Sample.jar(), drivers.resolve("folder-locks.jar"));
    }

    @AfterEach
    void stopAll() throws InterruptedException {
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        }
    }

    @Test
    void a_standby_takes_over_from_a_killed_node_with_a_greater_token_and_without_overlap() throws Exception {
        Call first = node("first");
        awaitTick("1");
        Call second = node("second");
        second.awaitOutput("standing by: first");
        assertThat(highlander("status").outputAfterExit(0)).containsPattern("relay +held +first +- +1 ");
        assertThat(Files.readAllLines(ticks)).containsOnly("1");

        first.process().destroyForcibly();

        // These run while the second node waits for the lease and the settle.
        assertThat(highlander("explain", "--lease", "8s").outputAfterExit(0))
                .contains("the folder " + folder, "never run at once", "18.3 s");
        assertThat(highlander("step-down", "relay").outputAfterExit(64)).contains("carries no messages");
        awaitTick("2");
        assertThat(Files.readAllLines(ticks)).isSorted();
        assertThat(highlander("where", "relay").outputAfterExit(0)).containsPattern("relay +held +second +- +2 ");
    }

    @Test
    void a_run_with_if_free_takes_the_key_of_a_node_that_crashed_long_ago() throws Exception {
        String directory = "key-" + Long.toHexString(new Key.Named("job").hash(Namespace.DEFAULT));
        Path term = Files.createDirectory(folder.resolve(directory)).resolve("1");
        Files.write(term, List.of("job", "crashed", "PT2S"));
        Files.setLastModifiedTime(term, FileTime.fromMillis(0));

        Call job = highlander("run", "--key", "job", "--if-free", "--", "sh", "-c", "echo token $HIGHLANDER_TOKEN");

        assertThat(job.outputAfterExit(0)).contains("token 2");
    }

    private Call node(String name) throws IOException {
        return highlander(
                "run", "--key", "relay", "--node", name, "--lease", "8s", "--", "sh", "-c", TICK, ticks.toString());
    }

    private void awaitTick(String token) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(Files.readAllLines(ticks)).contains(token));
    }

    private Call highlander(String command, String... arguments) throws IOException {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-jar", COMMAND.toString(), command));
        words.addAll(List.of("--locks", Sample.url(folder), "--drivers", drivers.toString()));
        words.addAll(List.of(arguments));
        Path log = Files.createTempFile(scratch, command, ".log");
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        Process process = builder.start();
        processes.add(process);
        return new Call(process, log);
    }
}

package dev.highlander.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.fault.Fault;
import dev.highlander.lock.Lease;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoIT {
    /** With a shorter lease, a node on a busy machine loses its lock before the fault. */
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(8));

    @TempDir
    Path directory;

    @Test
    @Tag("drills")
    void splits_and_heals_a_peer_cluster_and_shows_the_receipts() {
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        Paper paper = new Paper(new PrintStream(told, true, UTF_8), false);

        int status = new ClusterDemo(paper).run();

        assertThat(told.toString(UTF_8))
                .contains("! the network splits", "! the network heals", "two never ran at once.")
                .containsPattern(
                        "node-\\w reports the overlap: node-\\w goes on, node-\\w was stopped, both ran for \\d+ ms");
        assertThat(status).isEqualTo(Demo.GOOD);
    }

    @Test
    void beside_a_lock_by_hand_it_shows_two_at_work_there_and_never_here() {
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        Paper paper = new Paper(new PrintStream(told, true, UTF_8), false);

        int status = new Demo(paper, LEASE, List.of(Fault.TERMINATE_BACKEND), true).run();

        String[] chapters = told.toString(UTF_8).split("Now the same loop and the same faults", -1);
        assertThat(chapters).as("%s", told.toString(UTF_8)).hasSize(2);
        assertThat(chapters[0]).contains("<-- TWO AT ONCE");
        assertThat(chapters[1])
                .doesNotContain("<-- TWO AT ONCE", "\033")
                .containsPattern("node-\\d is connected")
                .containsPattern("node-\\d starts the loop with token \\d+\n")
                .containsPattern("node-\\d took \\d+ steps in the past second")
                .containsPattern("\nconnection closed .* never +for \\d+\\.\\d s\n");
        assertThat(chapters[0]).contains("The lease here is 8 s", "The default is 10 s");
        assertThat(status).isEqualTo(Demo.GOOD);
    }

    @Test
    void on_windows_it_says_at_once_that_it_needs_wsl() throws IOException, InterruptedException {
        Process demo = java("-Dos.name=Windows 11", Main.class).start();

        assertThat(demo.inputReader(UTF_8).lines()).singleElement().asString().contains("WSL");
        assertThat(demo.waitFor()).isEqualTo(Demo.NOT_CARRIED_OUT);
    }

    @Test
    void the_demo_needs_no_setsid_and_leaves_nothing_behind_when_interrupted()
            throws IOException, InterruptedException {
        ProcessBuilder builder = java("-Djava.io.tmpdir=" + directory, FrozenStory.class);
        builder.environment().put("PATH", programsWithoutSetsid().toString());
        Process demo = builder.start();
        List<ProcessHandle> started;
        StringBuilder told = new StringBuilder();
        try (BufferedReader output = demo.inputReader(UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                told.append(line).append('\n');
                if (line.contains("is frozen")) {
                    break;
                }
            }
            assertThat(told.toString()).contains("is frozen");
            started = demo.descendants().toList();
            assertThat(leftBehind())
                    .as("a directory for logs, one for the server, after:%n%s", told)
                    .hasSizeGreaterThanOrEqualTo(2);
            assertThat(started).as("Postgres and three nodes, after:%n%s", told).hasSizeGreaterThanOrEqualTo(4);

            demo.toHandle().destroy(); // leaves the output open, unlike Process.destroy

            assertThat(demo.waitFor(120, TimeUnit.SECONDS)).as("%s", told).isTrue();
            while (output.ready()) {
                told.append(output.readLine()).append('\n');
            }
        } finally {
            demo.destroyForcibly();
        }
        for (ProcessHandle process : started) {
            assertThat(process.onExit()).as("%s", told).succeedsWithin(Duration.ofMinutes(2));
        }
        assertThat(leftBehind()).as("%s", told).isEmpty();
    }

    /** All but the unpacked binaries of the server, which are kept for the next time. */
    private List<Path> leftBehind() throws IOException {
        try (Stream<Path> all = Files.walk(directory, 3)) {
            return all.map(directory::relativize)
                    .filter(path -> path.toString().startsWith("highlander-demo")
                            || path.toString().matches(".*/runs/.*"))
                    .toList();
        }
    }

    /** macOS has no setsid. The first two programs are only for root, which Postgres refuses to be. */
    private Path programsWithoutSetsid() throws IOException {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        for (String name : List.of("unshare", "setpriv", "true", "tar", "grep", "ps", "sleep", "rm")) {
            Path program = Path.of("/usr/bin", name);
            Files.createSymbolicLink(bin.resolve(name), Files.exists(program) ? program : Path.of("/bin", name));
        }
        return bin;
    }

    private static ProcessBuilder java(String option, Class<?> main) {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        option,
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName())
                .redirectErrorStream(true);
    }

    /** A demo whose node is frozen soon: what is frozen hears no signal but SIGKILL. */
    static final class FrozenStory {
        private FrozenStory() {}

        public static void main(String[] args) {
            Paper paper = new Paper(System.out, false);
            System.exit(new Demo(paper, LEASE, List.of(Fault.FREEZE_NODE), false).run());
        }
    }
}

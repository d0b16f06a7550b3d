package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.guard.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** After a split heals, the last script of {@code --on-change} must be the winner's, or a load balancer stays on the loser. */
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class BalancerAfterHealTest {
    @TempDir
    private Path directory;

    /** Starts a node by the program {@code enter}, which chooses its network. */
    private Wrapper node(String name, int port, String... enter) throws IOException {
        ProcessBuilder builder = Wrapper.builder(
                "run",
                "--key=web",
                "--node=" + name,
                "--cluster=shop",
                "--bind=127.0.0.1:" + port,
                "--peers=127.0.0.1:7801,127.0.0.1:7802",
                "--connect-timeout=2m",
                "--on-change=[ $HIGHLANDER_CHANGE != started ] || echo $HIGHLANDER_NODE $HIGHLANDER_REASON >>balancer",
                "sh",
                "-c",
                "exec sleep 1000");
        builder.command().addAll(0, List.of(enter));
        return Wrapper.start(builder.directory(directory.toFile()));
    }

    private static void network(String enter, String state) throws IOException, InterruptedException {
        Process ip = new ProcessBuilder("nsenter", enter, "ip", "link", "set", "lo", state)
                .inheritIO()
                .start();
        assertThat(ip.waitFor()).isZero();
    }

    @Test
    void the_winner_runs_its_script_again() throws Exception {
        Machine.assumeWorks("unshare", "-n", "ip", "link", "set", "lo", "up");
        try (Wrapper older = node("older", 7801, "unshare", "-n", "sh", "-c", "ip link set lo up; exec \"$@\"", "sh")) {
            older.awaitErr("running sh");
            String enter = "--net=/proc/" + older.pid() + "/ns/net";
            try (Wrapper newer = node("newer", 7802, "nsenter", enter)) {
                newer.awaitErr("standing by: older holds the key");
                network(enter, "down");
                newer.awaitErr("running sh");
                network(enter, "up");

                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(Files.readAllLines(directory.resolve("balancer")))
                                .startsWith("older", "newer")
                                .endsWith("older conflict"));
                assertThat(older.err()).noneMatch(line -> line.contains("stopping sh"));
            }
        }
    }
}

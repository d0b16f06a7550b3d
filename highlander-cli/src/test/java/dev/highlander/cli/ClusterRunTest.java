package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cli.guard.Machine;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.embedded.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code highlander run --cluster} as processes, without any server. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class ClusterRunTest extends Commands {
    private static final String UNTIL_TERM = "echo up $$; exec sleep 1000";
    /** A busy machine may need longer than the default. */
    private static final String PATIENT = "--connect-timeout=2m";

    private static final String SECRET = "a secret of more than sixteen characters";

    private final String cluster = "cli-" + UUID.randomUUID();
    private final List<Integer> ports = List.of(Ports.take(), Ports.take());

    private Wrapper run(Map<String, String> environment, int index, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of("run", "--key", "job", "--node", "node-" + index));
        args.addAll(List.of("--cluster", cluster, "--bind", "127.0.0.1:" + ports.get(index)));
        args.addAll(List.of("--peers", "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1)));
        args.addAll(Arrays.asList(more));
        return killLater(Wrapper.start(environment, args.toArray(String[]::new)));
    }

    private static void assertOneParagraph(Wrapper run, String part) {
        assertThat(run.err()).filteredOn(line -> line.contains(part)).hasSize(1);
        assertThat(run.err()).noneMatch(line -> line.contains("\tat ") || line.contains("Exception"));
    }

    @Test
    void only_a_node_with_the_secret_joins_and_it_takes_over_on_request_and_after_a_kill() throws Exception {
        Map<String, String> secret = Map.of("HIGHLANDER_SECRET", SECRET);
        Wrapper first = run(secret, 0, PATIENT, "--address", "http://10.0.0.5:8080", "--", "sh", "-c", UNTIL_TERM);
        first.awaitOut("up");

        Wrapper stranger = run(Map.of("HIGHLANDER_SECRET", "another one of sixteen"), 1, PATIENT, "echo", "up");
        assertThat(stranger.await()).isEqualTo(78);
        assertOneParagraph(stranger, "[WRONG_SECRET]");
        assertThat(stranger.out()).isEmpty();

        Wrapper second = run(secret, 1, PATIENT, "--", "sh", "-c", "echo $HIGHLANDER_SECRET; " + UNTIL_TERM);
        second.awaitErr("highlander: job: standing by: node-0 holds the key");
        assertThat(second.out()).isEmpty();
        // A node that does not answer within a second is shown as silent.
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            assertThat(outside(secret, "status"))
                    .hasSize(2)
                    .last()
                    .asString()
                    .matches("job +running +node-0 .*:" + ports.get(0) + " +node-1");
            assertThat(outside(secret, "where", "job", "--only-address")).containsExactly("http://10.0.0.5:8080");
        });

        outside(secret, "move", "job", "--to", "node-1");
        second.awaitOut("up");
        outside(secret, "drain", "node-1");
        first.awaitOutCount("up", 2);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> outside(secret, "status").toString().contains("node-1 is drained"));
        outside(secret, "undrain", "node-1");

        first.kill();
        second.awaitOutCount("up", 2);
        second.signal("TERM");
        assertThat(second.await()).isEqualTo(143);
        assertThat(second.out()).as("the secret is not the command's").doesNotContain(SECRET);
    }

    /** Returns the output of a command that knows only one of the nodes. */
    private List<String> outside(Map<String, String> environment, String... command) {
        List<String> args = new ArrayList<>(List.of(command));
        args.addAll(List.of("--cluster", cluster, "--peers", "127.0.0.1:" + ports.get(1)));
        return InProcess.ask(answer -> answer.status() == 0, environment, args.toArray(String[]::new))
                .out();
    }

    @Test
    void too_few_for_the_quorum_is_unavailable() throws Exception {
        Wrapper alone = run(Map.of(), 0, "--quorum", "2", "--connect-timeout", "30s", "--", "sh", "-c", UNTIL_TERM);

        assertThat(alone.await()).isEqualTo(69);
        assertOneParagraph(alone, "30 s [NO_QUORUM]");
        assertThat(alone.out()).isEmpty();
    }

    @Test
    void an_address_that_is_taken_is_the_systems_refusal() throws Exception {
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();
            Wrapper run = run(Map.of(), 0, "--", "sh", "-c", UNTIL_TERM);

            assertThat(run.await()).isEqualTo(71);
            assertOneParagraph(run, "[CANNOT_JOIN]");
        }
    }

    /** In this JVM, because nothing is started. */
    private static String refusal(String... args) {
        List<String> all = new ArrayList<>(List.of("run", "--key", "k"));
        all.addAll(List.of(args));
        all.addAll(List.of("--", "true"));
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Cli cli = new Cli(Map.of("PATH", "/usr/bin:/bin"), nowhere, new PrintStream(err, true));
        assertThat(cli.run(all.toArray(String[]::new))).isEqualTo(ExitStatus.USAGE);
        assertThat(err.toString(Charset.defaultCharset()).lines()).hasSize(1);
        return err.toString(Charset.defaultCharset());
    }

    @Test
    void options_that_can_not_be_meant_are_refused_in_one_paragraph() throws Exception {
        assertThat(refusal("--cluster", "c", "--peers", "nobody:port"))
                .startsWith("highlander: The peer \"nobody:port\" is not an address. Write host:port");
        assertThat(refusal("--cluster", "c", "--bind", "0.0.0.0:7800", "--insecure"))
                .contains("Other nodes can't connect to the address");
        assertThat(refusal("--cluster", "c", "--bind", "192.0.2.1:7800"))
                .contains("Give --secret-file or HIGHLANDER_SECRET, or say --insecure.");
        assertThat(refusal("--cluster", "c", "--dns", "127.0.0.1"))
                .contains("Nodes that are found by --dns are on")
                .contains("Give --bind an address");
        assertThat(refusal("--cluster", "c", "--secret", SECRET))
                .contains("HIGHLANDER_SECRET")
                .doesNotContain(SECRET);
        assertThat(refusal("--cluster", "c", "--local")).contains("Both --local and --cluster are given.");
        assertThat(refusal("--local", "--quorum", "2")).contains("--locks cluster:");
        assertThat(refusal("--cluster", "c", "--lease", "30s")).contains("Use a shorter lease");
        Path file = Files.writeString(directory.resolve("secret"), SECRET);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(refusal("--cluster", "c", "--secret-file", file.toString())).contains("chmod 600");
    }

    /** Starts a node by the program {@code enter}, which chooses its network. */
    private Wrapper balancedNode(String name, int port, String... enter) throws IOException {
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

    /** After a split heals, the last script of {@code --on-change} must be the winner's, or a load balancer stays on the loser. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void the_winner_of_a_split_runs_its_script_again() throws Exception {
        Machine.assumeWorks("unshare", "-n", "ip", "link", "set", "lo", "up");
        try (Wrapper older =
                balancedNode("older", 7801, "unshare", "-n", "sh", "-c", "ip link set lo up; exec \"$@\"", "sh")) {
            older.awaitErr("running sh");
            String enter = "--net=/proc/" + older.pid() + "/ns/net";
            try (Wrapper newer = balancedNode("newer", 7802, "nsenter", enter)) {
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

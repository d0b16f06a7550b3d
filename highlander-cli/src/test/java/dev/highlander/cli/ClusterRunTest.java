package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code highlander run --cluster} as processes, without any server. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class ClusterRunTest {
    private static final String UNTIL_TERM = "echo up $$; exec sleep 1000";
    /** A busy machine may need longer than the default. */
    private static final String PATIENT = "--connect-timeout=2m";

    private static final String SECRET = "a secret of more than sixteen characters";

    private final List<Wrapper> started = new ArrayList<>();
    private final String cluster = "cli-" + UUID.randomUUID();
    private final List<Integer> ports = List.of(Ports.take(), Ports.take());

    @TempDir
    private Path directory;

    @AfterEach
    void killAll() {
        started.forEach(Wrapper::close);
    }

    private Wrapper run(Map<String, String> environment, int index, String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of("run", "--key", "job", "--node", "node-" + index));
        args.addAll(List.of("--cluster", cluster, "--bind", "127.0.0.1:" + ports.get(index)));
        args.addAll(List.of("--peers", "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1)));
        args.addAll(Arrays.asList(more));
        Wrapper wrapper = Wrapper.start(environment, args.toArray(String[]::new));
        started.add(wrapper);
        return wrapper;
    }

    private static void assertOneParagraph(Wrapper run, String part) {
        assertThat(run.err()).filteredOn(line -> line.contains(part)).hasSize(1);
        assertThat(run.err()).noneMatch(line -> line.contains("\tat ") || line.contains("Exception"));
    }

    @Test
    void one_of_two_runs_the_command_and_the_other_takes_over_when_that_is_killed() throws Exception {
        Map<String, String> secret = Map.of("HIGHLANDER_SECRET", SECRET);
        Wrapper first = run(secret, 0, PATIENT, "--address", "http://10.0.0.5:8080", "--", "sh", "-c", UNTIL_TERM);
        first.awaitOut("up");
        Wrapper second = run(secret, 1, PATIENT, "--", "sh", "-c", UNTIL_TERM + "; echo $HIGHLANDER_SECRET");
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

        first.kill();

        second.awaitOut("up");
        second.signal("TERM");
        assertThat(second.await()).isEqualTo(143);
        assertThat(second.out()).as("the secret is not the command's").hasSize(1);
    }

    @Test
    void an_operator_who_knows_one_node_moves_the_command_and_drains_its_node() throws Exception {
        Map<String, String> secret = Map.of("HIGHLANDER_SECRET", SECRET);
        Wrapper first = run(secret, 0, PATIENT, "--", "sh", "-c", UNTIL_TERM);
        first.awaitOut("up");
        Wrapper second = run(secret, 1, PATIENT, "--", "sh", "-c", UNTIL_TERM);
        second.awaitErr("highlander: job: standing by: node-0 holds the key");

        assertThat(outside(secret, "move", "job", "--to", "node-1")).containsExactly("node-1 has job.");
        second.awaitOut("up");
        assertThat(outside(secret, "drain", "node-1")).containsExactly("node-1 is drained.");
        first.awaitOutCount("up", 2);
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            List<String> lines = status(secret); // leaves out what nodes do not answer within half a second
            assertThat(lines).anyMatch(line -> line.matches("job +running +node-0 .*"));
            assertThat(lines).anyMatch(line -> line.startsWith("The node node-1 is drained"));
        });
        assertThat(outside(secret, "undrain", "node-1")).containsExactly("node-1 claims its keys again.");
    }

    /** As somebody outside sees it, who is told of one node. */
    private List<String> status(Map<String, String> environment) throws Exception {
        Wrapper status =
                Wrapper.start(environment, "status", "--cluster", cluster, "--peers", "127.0.0.1:" + ports.get(1));
        started.add(status);
        assertThat(status.await()).as("status: %s", status.err()).isZero();
        return status.out();
    }

    /** Returns what a command says that knows one of the nodes. It runs in this JVM. */
    private List<String> outside(Map<String, String> environment, String... command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> args = new ArrayList<>(List.of(command));
        args.addAll(List.of("--cluster", cluster, "--peers", "127.0.0.1:" + ports.get(1)));
        int status;
        int tries = 0;
        do { // A command waits one second for an answer, and a busy node may miss that.
            out.reset();
            err.reset();
            status = new Cli(environment, new PrintStream(out, true), new PrintStream(err, true))
                    .run(args.toArray(String[]::new));
            tries++;
        } while (status != 0 && err.toString(Charset.defaultCharset()).contains(" answers") && tries < 5);
        assertThat(status).as("%s: %s", args, err).isZero();
        return out.toString(Charset.defaultCharset()).lines().toList();
    }

    @Test
    void a_wrong_secret_is_told_of_and_does_not_make_a_second_cluster() throws Exception {
        Wrapper first = run(Map.of("HIGHLANDER_SECRET", SECRET), 0, PATIENT, "--", "sh", "-c", UNTIL_TERM);
        first.awaitOut("up");

        Map<String, String> wrong = Map.of("HIGHLANDER_SECRET", "another one of sixteen");
        Wrapper stranger = run(wrong, 1, PATIENT, "--", "sh", "-c", UNTIL_TERM);

        assertThat(stranger.await()).isEqualTo(78);
        assertOneParagraph(stranger, "[WRONG_SECRET]");
        assertThat(stranger.out()).isEmpty();
        assertThat(first.isAlive()).isTrue();
    }

    @Test
    void too_few_for_the_quorum_is_unavailable() throws Exception {
        Wrapper alone = run(Map.of(), 0, "--quorum", "2", "--connect-timeout", "30s", "--", "sh", "-c", UNTIL_TERM);

        assertThat(alone.await()).isEqualTo(69);
        assertOneParagraph(alone, "gave up, since the lock service could not be used within 30 s [NO_QUORUM]");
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
        assertThat(refusal("--local", "--quorum", "2")).contains("--cluster is not given");
        assertThat(refusal("--cluster", "c", "--lease", "30s")).contains("Use a shorter lease");
        Path file = Files.writeString(directory.resolve("secret"), SECRET);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(refusal("--cluster", "c", "--secret-file", file.toString())).contains("chmod 600");
    }
}

package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A guard that listens for other nodes: what they can tell from it when somebody is killed or frozen; as processes. */
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class ListeningGuardTest {
    private static final int TIMEOUT = 120_000;
    private static final byte[] CHALLENGE = "HLlife1\n0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    private final List<Wrapper> started = new ArrayList<>();
    private final PostgresServer server = PostgresServer.shared(18);
    private String database;
    private InetSocketAddress address;

    @BeforeEach
    void open() {
        database = server.newDatabase();
        takeAnotherAddress();
    }

    private void takeAnotherAddress() {
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.take());
    }

    @AfterEach
    void killAll() {
        started.forEach(Wrapper::close);
        server.dropDatabase(database);
    }

    private Wrapper run(String... more) throws IOException {
        List<String> args = new ArrayList<>(List.of(
                "run",
                "--key",
                "job",
                "--listen",
                "127.0.0.1:" + address.getPort(),
                "--allow-visible-password",
                "--postgres",
                server.libpqUrl(database)));
        args.addAll(Arrays.asList(more));
        Wrapper wrapper = Wrapper.start(args.toArray(String[]::new));
        started.add(wrapper);
        return wrapper;
    }

    private Wrapper tree() throws IOException {
        return run("--", "sh", "-c", Tree.script());
    }

    private Socket dial() throws IOException {
        Socket socket = new Socket();
        socket.connect(address, TIMEOUT);
        socket.setSoTimeout(TIMEOUT);
        return socket;
    }

    private boolean answers() {
        try (Socket socket = dial()) {
            socket.getOutputStream().write(CHALLENGE);
            return socket.getInputStream().readNBytes(32).length == 32;
        } catch (IOException e) {
            return false;
        }
    }

    private boolean refuses() throws IOException {
        try {
            dial().close();
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (SocketException e) {
            return false; // reset: it was still listening a moment ago
        }
    }

    @Test
    void when_the_wrapper_is_killed_it_is_refused_only_once_the_whole_tree_is_dead() throws Exception {
        Wrapper run = tree();
        Tree tree = Tree.await(run).isWhole();
        assertThat(answers()).isTrue();

        run.kill();

        long since = System.nanoTime();
        while (!refuses()) {
            assertThat(System.nanoTime() - since).isLessThan(TimeUnit.MINUTES.toNanos(2));
        }
        assertThat(tree.living()).as("at the first refusal").isEmpty();
    }

    @Test
    void a_frozen_guard_neither_answers_nor_refuses_and_kills_when_it_goes_on() throws Exception {
        Wrapper run = tree();
        Tree tree = Tree.await(run).isWhole();
        long guard = run.guard().pid();

        Wrapper.freeze(guard);
        run.kill();

        try (Socket socket = dial()) {
            socket.getOutputStream().write(CHALLENGE);
            socket.setSoTimeout(200);
            assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        }
        assertThat(tree.living()).isNotEmpty();

        long since = System.nanoTime();
        Wrapper.signal("CONT", guard);

        while (!refuses()) {
            assertThat(System.nanoTime() - since).isLessThan(TimeUnit.MINUTES.toNanos(2));
        }
        assertThat(tree.living()).as("at the first refusal").isEmpty();
    }

    @Test
    void a_frozen_wrappers_tree_is_killed_in_time_and_its_guard_goes_on_answering() throws Exception {
        Wrapper run = tree();
        Tree tree = Tree.await(run).isWhole();

        long since = System.nanoTime();
        run.signal("STOP");

        tree.awaitDeath(since);
        assertThat(answers()).isTrue();

        run.signal("CONT");
        run.awaitErr(
                "highlander: job: the guard has killed sh at the end of its lease, because highlander was frozen or too slow to renew it");
        Tree again = Tree.await(run, 2).isWhole();
        assertThat(again.runs()).isTrue();
        assertThat(run.guard().isAlive()).isTrue();
    }

    @Test
    void one_guard_listens_for_all_terms_ignores_signals_and_ends_with_the_wrapper() throws Exception {
        Wrapper run = run("--restart", "always", "--backoff", "50ms", "--", "sh", "-c", "echo up; read -r line");
        run.awaitOut("up");
        ProcessHandle guard = run.guard();

        for (String signal : List.of("HUP", "INT", "QUIT", "TERM", "TSTP", "TTIN", "PIPE", "ALRM", "USR1")) {
            Wrapper.signal(signal, guard.pid());
            assertThat(answers()).as(signal).isTrue();
        }
        run.type("\n");

        run.awaitOutCount("up", 2);
        assertThat(run.guard()).isEqualTo(guard);
        assertThat(answers()).isTrue();

        run.signal("TERM");
        run.await();
        guard.onExit().get(120, TimeUnit.SECONDS);
        assertThat(refuses()).isTrue();
    }

    @Test
    void a_killed_guard_is_replaced_by_one_that_listens_at_the_same_address() throws Exception {
        Wrapper run = tree();
        Tree tree = Tree.await(run).isWhole();
        ProcessHandle guard = run.guard();

        guard.destroyForcibly();

        run.awaitErr("highlander: job: the guard of sh was killed; stopping sh until a new guard is running");
        run.awaitErr("highlander: job: sh is stopped; standing by");
        assertThat(tree.living()).isEmpty();
        Tree.await(run, 2).isWhole();
        assertThat(run.guard()).isNotEqualTo(guard);
        assertThat(answers()).isTrue();
    }

    @Test
    void a_killed_guard_of_a_standby_is_replaced_before_the_key_comes() throws Exception {
        String command = "echo up; exec sleep 1000";
        Wrapper first = run("--node", "node-a", "--", "sh", "-c", command);
        first.awaitOut("up");
        takeAnotherAddress();
        Wrapper second = run("-v", "--node", "node-b", "--", "sh", "-c", command);
        second.awaitErr("standing by: node-a holds the key");

        second.guard().destroyForcibly();
        second.awaitErr("was killed; starting another");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(this::answers);
        first.signal("TERM");

        second.awaitOut("up");
        assertThat(second.err()).noneMatch(line -> line.contains("until a new guard is running"));
    }

    @Test
    void an_address_that_is_taken_is_told_before_the_key_is_claimed_with_status71() throws Exception {
        try (ServerSocket taken = new ServerSocket()) {
            taken.bind(address);
            Wrapper run = run("--", "true");

            assertThat(run.await()).isEqualTo(71);
            assertThat(run.err()).last().asString().contains("127.0.0.1:" + address.getPort());
        }
    }

    @Test
    void a_loopback_address_is_reported_and_strangers_are_reported_once() throws Exception {
        Wrapper run = run("-v", "--", "sh", "-c", "echo up; read -r line");
        run.awaitOut("up");
        for (int i = 0; i < 3; i++) {
            try (Socket socket = dial()) {
                socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().read()).isNegative();
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("reset");
            }
        }
        run.awaitErr("127.0.0.1 sends invalid");
        run.type("\n");
        run.await();
        assertThat(run.err()).filteredOn(line -> line.contains("sends invalid")).hasSize(1);
        assertThat(run.err()).anyMatch(line -> line.contains(address.getPort() + ", a loopback address"));
    }
}

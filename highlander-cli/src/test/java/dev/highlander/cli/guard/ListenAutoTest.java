package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code --listen auto} with real processes. A takeover needs the deaths of both the guard and its highlander. */
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class ListenAutoTest {
    /** So long that a stall of the machine can't be mistaken for a settle. */
    private static final Duration LEASE = Duration.ofSeconds(16);
    /** Every takeover without a certificate takes longer: a settle, less the time since the last heartbeat. */
    private static final Duration SETTLED = LEASE.multipliedBy(3).dividedBy(4);

    private static final String ANSWERS = "has confirmed that it is alive";
    private static final String DEAD = "is dead, because its port now refuses connections";

    private final List<Wrapper> started = new ArrayList<>();
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final String postgres = server.url(database);
    private final String tables = "tables:" + postgres;
    private Wrapper holder;
    private Tree tree;
    private Wrapper standby;

    @AfterEach
    void killAll() {
        started.forEach(Wrapper::close);
        if (tree != null) {
            tree.living().forEach(ProcessHandle::destroyForcibly);
        }
        server.dropDatabase(database);
    }

    private Wrapper run(String url, String script, String... options) throws IOException {
        List<String> args = new ArrayList<>(List.of("run", "--key", "job", "--locks", url, "--allow-visible-password"));
        args.addAll(List.of(options));
        args.addAll(List.of("--", "sh", "-c", script));
        Wrapper wrapper = Wrapper.start(args.toArray(String[]::new));
        started.add(wrapper);
        return wrapper;
    }

    /** Returns when the standby has an answer from each of the holder's announced processes. */
    private void startBoth(String url) throws Exception {
        String[] options = {"-v", "--listen=auto", "--lease=" + LEASE};
        holder = run(url, Tree.script(), options);
        tree = Tree.await(holder).isWhole();
        assertThat(holder.guard().info().commandLine().orElseThrow())
                .as("the shell that tested the tools has ended")
                .contains("-Dhighlander-guard");
        standby = run(url, tree.meet(), options);
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> count(ANSWERS) == 2);
    }

    private long count(String part) {
        return standby.err().stream().filter(line -> line.contains(part)).count();
    }

    private Duration untilTakeover(long since) throws InterruptedException {
        standby.awaitOut("done");
        return Duration.ofNanos(System.nanoTime() - since);
    }

    private void isReplacedWithoutASettle(String url) throws Exception {
        startBoth(url);
        holder.awaitErr("reaches this node at 127.0.0.1:");

        long since = System.nanoTime();
        holder.kill();

        assertThat(untilTakeover(since)).isLessThan(SETTLED);
        assertThat(standby.await()).isZero();
        assertThat(standby.out()).containsExactly("done");
        assertThat(count(DEAD)).isEqualTo(2);
    }

    @Test
    void on_postgres_a_killed_highlander_is_replaced_without_a_settle() throws Exception {
        isReplacedWithoutASettle(postgres);
    }

    @Test
    void on_tables_a_killed_highlander_is_replaced_without_a_settle_once_its_guard_has_ended() throws Exception {
        isReplacedWithoutASettle(tables);
    }

    @Test
    void on_tables_a_guard_that_is_killed_alone_frees_no_key() throws Exception {
        startBoth(tables);
        ProcessHandle guard = holder.guard();

        long since = System.nanoTime();
        Wrapper.freeze(holder.pid()); // or it would stop the command and release the key
        guard.destroyForcibly();

        standby.awaitErr(DEAD);
        assertThat(untilTakeover(since)).isGreaterThan(SETTLED);
    }

    @Test
    void without_it_the_settle_after_a_kill_names_the_option_and_a_first_start_does_not() throws Exception {
        holder = run(postgres, "echo up; exec sleep 1000", "--lease=8s");
        holder.awaitOut("up");
        standby = run(postgres, "true", "--lease=8s");
        standby.awaitErr("standing by");

        holder.kill();

        standby.awaitErr("--listen auto");
        assertThat(holder.err()).noneMatch(line -> line.contains("--listen"));
    }

    /** The guard waits longer for the port than the server keeps a silent session of this lease. */
    @Test
    void a_taken_port_is_reported_and_the_command_runs_all_the_same() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Wrapper run = run(postgres, "echo up", "--listen=auto:" + taken.getLocalPort(), "--lease=3s");

            assertThat(run.awaitErr("[NOT_LISTENING]")).contains("127.0.0.1:" + taken.getLocalPort());
            run.awaitOut("up");
        }
    }

    @Test
    void on_tables_the_port_after_a_named_one_must_be_free() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Wrapper run = run(tables, "true", "--listen=127.0.0.1:" + (taken.getLocalPort() - 1));

            assertThat(run.await()).isEqualTo(71);
            assertThat(run.err()).last().asString().contains("127.0.0.1:" + taken.getLocalPort(), "the next one");
        }
    }
}

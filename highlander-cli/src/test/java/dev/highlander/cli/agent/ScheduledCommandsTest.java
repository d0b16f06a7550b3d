package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.cli.Wrapper;
import dev.highlander.cli.guard.Tree;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class ScheduledCommandsTest extends Agents {
    /** A schedule that no test meets, so that all runs are by hand. */
    private static final String SELDOM = "schedule: '0 0 29 2 *'";

    private final BlockingQueue<String> pings = new LinkedBlockingQueue<>();

    private HttpServer monitor() throws IOException {
        HttpServer monitor = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        monitor.createContext("/", call -> {
            pings.add(call.getRequestURI().toString());
            call.sendResponseHeaders(200, -1);
            call.close();
        });
        monitor.start();
        return monitor;
    }

    @Test
    void a_failed_run_has_its_status_its_output_and_its_pings() throws Exception {
        HttpServer monitor = monitor();
        try {
            write("backup: {shell: 'echo disk full >&2; exit 3', " + SELDOM + ", ping: 'http://127.0.0.1:"
                    + monitor.getAddress().getPort() + "/id?x=1'}");
            Wrapper agent = agent("a");
            agent.awaitErr("1 job");

            startByHand("backup");

            assertThat(pings.poll(2, TimeUnit.MINUTES)).isEqualTo("/id/start?x=1");
            assertThat(pings.poll(2, TimeUnit.MINUTES)).isEqualTo("/id/fail?x=1");
            awaitHistory("backup", "failed", "exit status 3");
            eventually(() -> assertThat(askHere("logs", "backup", "--output-directory", outputOf("a")))
                    .contains("disk full"));
            assertThat(askHere(1, "logs", "backup", "--output-directory", outputOf("b")))
                    .contains("started on a");
        } finally {
            monitor.stop(0);
        }
    }

    @Test
    void a_run_that_ignores_its_time_limit_is_killed() throws Exception {
        write("hangs: {shell: 'trap \"\" TERM; echo $$; sleep 600', time-limit: 3s, grace: 6s, " + SELDOM + "}");
        Wrapper agent = agent("a");
        startByHand("hangs");

        agent.awaitErr("hangs: the run was stopped");

        assertThat(agent.awaitErr("did not end within its grace")).contains("hangs: ");
        assertThat(agent.awaitErr("has reached the time limit")).startsWith("highlander: hangs: the job is ");
        assertThat(agent.err()).allMatch(line -> line.startsWith("highlander: ") && !line.contains("overdue"));
        awaitHistory("hangs", "timed_out");
    }

    @Test
    void a_stop_ends_all_processes_of_one_run_and_is_its_last_try() throws Exception {
        HttpServer monitor = monitor();
        try {
            String both = "every: 36h, same-machine: shop, background: keep";
            write("""
                    backup: {shell: 'echo up $$; exec sleep 600', %1$s}
                    orders: {shell: '(trap "" TERM; exec sleep 600) & echo up $!; wait', grace: 1s, retries: 1, retry-pause: 100ms,
                      ping: 'http://127.0.0.1:%2$d/id', %1$s}
                    """.formatted(both, monitor.getAddress().getPort()));
            Wrapper agent = agent("a");
            eventually(() -> assertThat(agent.out()).hasSize(2));
            List<ProcessHandle> processes =
                    agent.out().stream().sorted().map(Agents::processOf).toList();

            eventually(() -> askHere("stop", "orders"));

            assertThat(processes).map(Tree::lives).containsExactly(true, false);
            awaitHistory("orders", "lost", "by " + System.getProperty("user.name"));
            askHere(1, "stop", "orders");
            eventually(() -> assertThat(pings).containsExactly("/id/start", "/id/fail"));
        } finally {
            monitor.stop(0);
        }
    }

    @Test
    void a_drain_and_a_reload_let_a_run_finish_and_a_second_signal_does_not() throws Exception {
        String job =
                "slow: {shell: 'echo %s; until [ -e DIR/%1$s ]; do sleep 0.1; done', grace: 100ms, " + SELDOM + "}";
        write(job.formatted("first"));
        Wrapper agent = agent("a");
        startByHand("slow");
        agent.awaitOut("slow: first");

        write(job.formatted("second"));
        agent.signal("HUP");
        agent.awaitErr("1 new or changed, 0 removed");
        highlander("drain", "a");
        agent.awaitErr("drain");
        Files.createFile(directory.resolve("first"));
        agent.awaitErr("slow: the run has succeeded");

        eventually(() -> askHere("undrain", "a"));
        startByHand("slow");
        agent.awaitOut("slow: second");
        stopAtOnce(agent);
        awaitHistory("slow", "succeeded", "lost", "its agent was stopped");
    }

    @Test
    void a_run_is_stopped_and_recorded_as_lost_when_a_drain_does_not_wait_or_its_guard_is_killed() throws Exception {
        String job = ": {shell: 'echo up $$; exec sleep 600', " + SELDOM + "}\n";
        write("first" + job + "second" + job);
        Wrapper agent = agent("a");
        startByHand("first");
        ProcessHandle drained = processOf(agent.awaitOut("first: up"));
        // A busy agent may answer too late.
        eventually(() -> assertThat(askHere("drain", "a", "--now")).contains("a is drained"));
        assertThat(Tree.lives(drained)).isFalse();
        awaitHistory("first", "lost", "--now");

        eventually(() -> askHere("undrain", "a"));
        startByHand("second");
        ProcessHandle unguarded = processOf(agent.awaitOut("second: up"));
        agent.guard().destroyForcibly();
        awaitHistory("second", "lost", "guard");
        assertThat(Tree.lives(unguarded)).isFalse();
    }

    @Test
    void term_stops_daemons_at_once_and_lets_a_run_finish_unless_its_grace_needs_the_time() throws Exception {
        write("""
                short: {shell: 'echo up; until [ -e DIR/go ]; do sleep 0.1; done', every: 1s, overlap: wait, same-machine: m}
                slow: {shell: 'echo up; exec sleep 600', every: 1d, grace: 69s}
                relay: {shell: 'echo up $$; exec sleep 600', restart: always}
                """);
        Wrapper agent = agent("a");
        ProcessHandle daemon = processOf(agent.awaitOut("relay: up"));
        agent.awaitOut("short: up");
        agent.awaitOut("slow: up");

        agent.signal("TERM");
        agent.awaitErr("slow: the run was stopped");
        eventually(() -> assertThat(Tree.lives(daemon)).isFalse());
        Files.createFile(directory.resolve("go"));

        assertThat(agent.await()).isZero();
        assertThat(askHere("history", "short")).contains("succeeded").doesNotContain("lost");
        assertThat(agent.out()).containsOnlyOnce("short: up");
    }

    @Test
    void background_work_shortens_the_wait_after_term_by_a_second_grace() {
        assertThat(ScheduledCommand.timeToFinish(Duration.ofSeconds(30), false)).hasSeconds(30);
        assertThat(ScheduledCommand.timeToFinish(Duration.ofSeconds(30), true)).hasSeconds(10);
    }

    /** The run would finish within the usual wait after TERM. */
    @Test
    void in_an_outage_term_waits_for_no_run() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            use(server.libpqUrl(server.newDatabase()), "8s");
            write("backup: {shell: 'echo up; sleep 30; echo finished', every: 1d}");
            Wrapper agent = agent("a");
            agent.awaitOut("backup: up");

            server.crash();
            agent.awaitErr("the run goes on");
            agent.signal("TERM");

            assertThat(agent.await()).isZero();
            assertThat(agent.out()).doesNotContain("backup: finished");
        }
    }

    @Test
    void an_agent_that_is_killed_while_it_waits_for_a_run_leaves_no_reservation() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        use(server.libpqUrl(database), "8s");
        write("backup: {shell: 'echo up $$; exec sleep 600', every: 1d, same-machine: m}");
        Wrapper agent = agent("a");
        ProcessHandle run = processOf(agent.awaitOut("backup: up"));
        try (Access access = LockServices.of(Context.PLAIN)
                .find(LockSettings.of(server.url(database)))
                .visit()) {
            Callable<List<Reservation>> reserved = () -> Reservation.openIn(access.withJobRecords(KeyRecords::read)
                    .orElseThrow()
                    .texts()
                    .values());
            eventually(() -> assertThat(reserved.call()).hasSize(2));

            agent.signal("TERM");
            eventually(() -> assertThat(reserved.call()).isEmpty());
            assertThat(Tree.lives(run)).isTrue();
        }
    }

    @Test
    void the_successor_of_a_killed_agent_pings_the_failure_and_the_logs_name_the_lost_run() throws Exception {
        HttpServer monitor = monitor();
        try {
            write("backup: {shell: 'echo up; exec sleep 600', every: 1d, ping: 'http://127.0.0.1:"
                    + monitor.getAddress().getPort() + "/id'}");
            Wrapper first = agent("a");
            first.awaitOut("backup: up");
            eventually(() -> assertThat(pings).containsExactly("/id/start"));
            first.kill();
            agent("b");

            eventually(() -> assertThat(pings).containsExactly("/id/start", "/id/fail"));
            assertThat(askHere(1, "logs", "backup", "--failed", "--output-directory", outputOf("a")))
                    .contains("lost on a");
        } finally {
            monitor.stop(0);
        }
    }

    @Test
    void a_guard_that_is_behind_with_its_orders_does_not_outlive_its_agent() throws Exception {
        write("once: {shell: 'true', every: 1d}");
        Wrapper agent = agent("a");
        agent.awaitErr("the run has succeeded");
        ProcessHandle guard = agent.guard();
        try {
            Wrapper.signal("STOP", guard.pid());
            agent.signal("TERM");

            assertThat(agent.await()).isZero();
            eventually(() -> assertThat(Tree.lives(guard)).isFalse());
        } finally {
            guard.destroyForcibly();
        }
    }

    /** Waits for a full minute. */
    @Test
    void a_tick_is_retried_on_another_machine_and_its_success_ends_a_cron_line() throws Exception {
        usePostgres("8s");
        write("""
                report:
                  shell: echo "try $HIGHLANDER_ATTEMPT of $HIGHLANDER_TICK"; [ $HIGHLANDER_ATTEMPT = 2 ]
                  schedule: '* * * * *'
                  retries: 1
                  retry-pause: 100ms
                """);
        List<Wrapper> agents = List.of(agent("a"), agent("b"));
        await().atMost(3, TimeUnit.MINUTES)
                .until(() ->
                        agents.stream().anyMatch(one -> one.out().toString().contains("try 2")));
        boolean isOnFirst = agents.get(0).out().toString().contains("try 2");
        String retry = agents.get(isOnFirst ? 0 : 1).awaitOut("try 2");
        assertThat(agents.get(isOnFirst ? 1 : 0).out()).contains(retry.replace("try 2", "try 1"));

        Wrapper cron = highlander("run", "--key", "report", "--once-per", "1h", "--", "echo", "again");

        assertThat(cron.await()).isZero();
        assertThat(cron.out()).isEmpty();
        assertThat(cron.err().toString()).contains("does not run");
    }

    @Test
    void a_retry_raises_no_alarm_and_like_a_reload_leaves_the_other_jobs_of_its_machine_alone() throws Exception {
        HttpServer monitor = monitor();
        try {
            String dump = "dump: {shell: 'echo $$; exec sleep 600', every: 36h, same-machine: db}\n";
            write(dump + "upload: {shell: 'exit 1', every: 36h, same-machine: db, retries: 1, retry-pause: 100ms,"
                    + " catch-up: 1h, ping: 'http://127.0.0.1:"
                    + monitor.getAddress().getPort() + "/id'}");
            Wrapper agent = agent("a");
            ProcessHandle dumping = processOf(agent.awaitOut("dump: "));
            eventually(() -> assertThat(pings).contains("/id/fail"));
            assertThat(pings).containsExactly("/id/start", "/id/start", "/id/fail");

            write(dump + "upload: {shell: 'echo new', every: 36h, same-machine: db}");
            agent.signal("HUP");
            agent.awaitErr("1 new or changed");
            eventually(() -> {
                askHere("start", "upload");
                assertThat(agent.out()).contains("upload: new");
            });
            assertThat(Tree.lives(dumping)).isTrue();

            write("dump: {shell: 'true', every: 36h, same-machine: db, enabled: false}");
            agent.signal("HUP");
            dumping.destroy();
            agent.awaitErr("db: stopping");
        } finally {
            monitor.stop(0);
        }
    }

    @Test
    void background_work_goes_on_while_the_key_is_held_and_its_kill_is_recorded() throws Exception {
        write("""
                mail: {shell: '(until [ -e DIR/go ]; do sleep 0.2; done; echo one; sleep 0.2; echo sent) &', background: keep, %1$s}
                deaf: {shell: 'trap "" TERM; sleep 600 & echo up $!', background: keep, grace: 1s, %1$s}
                plain: {shell: 'sleep 600 & exit 3', %1$s}
                """.formatted(SELDOM));
        Wrapper agent = agent("a");
        List.of("mail", "deaf", "plain").forEach(this::startByHand);
        awaitHistory("plain", "failed", "exit status 3, background work was killed");
        awaitHistory("mail", "succeeded", "background work goes on");
        Files.createFile(directory.resolve("go"));
        agent.awaitOut("mail: sent");
        eventually(() -> assertThat(askHere("history", "--key", "mail")).doesNotContain("background"));

        ProcessHandle first = processOf(agent.awaitOut("deaf: up"));
        startByHand("deaf");
        eventually(() -> assertThat(askHere("history", "--key", "deaf")).containsPattern("goes on.*goes on"));
        assertThat(Tree.lives(first)).isTrue();

        agent.signal("TERM");
        assertThat(agent.await()).isZero();
        assertThat(Tree.lives(first)).isFalse();
        assertThat(askHere("history", "--key", "deaf")).containsPattern("(succeeded.*was killed.*){2}");
    }
}

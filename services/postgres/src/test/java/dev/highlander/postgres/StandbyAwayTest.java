package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The server's commits wait for a standby that is away. Whoever says something must not wait for them. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class StandbyAwayTest {
    private static final String WAITS = "select count(*) from pg_stat_activity where wait_event = 'SyncRep'";

    /** Another primary may have taken over meanwhile. */
    @Test
    void a_token_that_was_made_before_does_not_spare_the_wait() throws Exception {
        try (PostgresServer server = PostgresServer.builder()
                        .major(18)
                        .setting("log_statement", "all")
                        .start();
                Nodes nodes = new Nodes(server)) {
            Singleton first = nodes.startFirst(nodes.open("a"), Key.of("relay"));
            nodes.awaitStart();
            nodes.start(nodes.open("b"), Key.of("relay"));
            await("a token made in advance")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> Files.readString(server.logFile()).contains("*/ select (("));
            server.setting("synchronous_standby_names", "away");
            nodes.execute("checkpoint"); // Commits wait only once the checkpointer has read the setting.

            first.close();

            await("a start that waits")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> nodes.ask(WAITS).equals("1"));
            assertThat(nodes.nobodyElseStarted()).isTrue();
            server.setting("synchronous_standby_names", "");
            assertThat(nodes.awaitStart().term().node()).isEqualTo("b");
        }
    }

    @Test
    void a_jobs_record_does_not_count_as_written_and_leaves_only_one_session_waiting() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes nodes = new Nodes(server)) {
            // The server hides what a session waits for from the role that its log-in has become.
            nodes.execute(
                    "create role app login password 'x'; create role owner role app; alter role app set role = owner;"
                            + " grant create on schema public to owner");
            PostgresLocks locks = nodes.open(nodes.builder("a")
                    .url("postgres://app:x@127.0.0.1:" + server.port() + "/postgres")
                    .jobRecords());
            Nodes.awaitReady(locks);
            assertThat(locks.jobRecords().absence()).isEmpty();
            Supplier<Boolean> write =
                    () -> locks.jobRecords().replace(UUID.randomUUID().toString(), "", "one");
            server.setting("synchronous_standby_names", "away");
            nodes.execute("checkpoint");

            CompletableFuture<Boolean> cancelled =
                    CompletableFuture.supplyAsync(write, work -> new Thread(work).start());
            await("a write that waits")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> nodes.ask(WAITS.replace("*", "pg_cancel_backend(pid)"))
                            .equals("1"));
            assertThatThrownBy(cancelled::join).hasCauseInstanceOf(LocksUnavailableException.class);

            assertThatThrownBy(write::get).hasMessageContaining("synchronous standby");
            assertThatThrownBy(write::get).hasMessageContaining("synchronous standby");
            assertThat(nodes.ask(WAITS)).isEqualTo("1");

            server.setting("synchronous_standby_names", "");
            await().atMost(Nodes.TIMEOUT).until(() -> nodes.ask(WAITS).equals("0"));
            assertThat(write.get()).isTrue();
        }
    }

    /** After a cancelled wait, the node finds its own text in the table, although a failover would lose it. */
    @Test
    void no_tick_begins_by_a_cancelled_wait() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes nodes = new Nodes(server);
                Highlander node = Highlander.with(nodes.open(nodes.builder("a").jobRecords()))
                        .withoutShutdownHook()) {
            AtomicInteger runs = new AtomicInteger();
            CountDownLatch mayEnd = new CountDownLatch(1);
            node.schedule(JobSpec.of("report", Schedule.fixedDelay(Duration.ofMillis(100)), run -> {
                runs.incrementAndGet();
                mayEnd.await();
            }));
            await().atMost(Nodes.TIMEOUT).until(() -> runs.get() == 1);
            server.setting("synchronous_standby_names", "away");
            nodes.execute("checkpoint");
            mayEnd.countDown();

            String cancel =
                    WAITS.replace("*", "pg_cancel_backend(pid)") + " and application_name like 'highlander-jobs%'";
            for (int i = 0; i < 4; i++) { // more than the writes that end one run and begin the next
                await().atMost(Nodes.TIMEOUT).until(() -> !nodes.ask(cancel).equals("0"));
            }
            int runsWithoutStandby = runs.get() - 1;
            server.setting("synchronous_standby_names", "");

            assertThat(runsWithoutStandby).isZero();
            await().atMost(Nodes.TIMEOUT).until(() -> runs.get() > 1);
        }
    }

    @Test
    void a_start_that_waits_keeps_no_session_of_the_server_from_saying_something() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes nodes = new Nodes(server)) {
            server.setting("synchronous_standby_names", "away");
            PostgresLocks locks = nodes.open("a");
            Nodes.awaitReady(locks);
            nodes.start(locks, Key.of("relay"));
            await("a start that waits")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> nodes.ask(WAITS).equals("1"));

            try (Connection another = server.connect("postgres");
                    Statement statement = another.createStatement()) {
                statement.execute(
                        "set statement_timeout = '60s'"); // else it would hang for as long as the standby is away
                statement.execute("notify somebody");
            }
            assertThat(nodes.ask(WAITS)).as("starts that wait").isEqualTo("1");
            assertThat(nodes.nobodyElseStarted()).isTrue();

            server.setting("synchronous_standby_names", "");

            assertThat(nodes.awaitStart().term().isHeld()).isTrue();
        }
    }

    /** The server says only by a warning that no standby has what it has committed. */
    @Test
    void nothing_starts_by_a_cancelled_wait_though_the_role_wants_no_warnings() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes nodes = new Nodes(server)) {
            nodes.execute("alter database postgres set client_min_messages = 'error'");
            server.setting("synchronous_standby_names", "away");
            PostgresLocks locks = nodes.open("a");
            Set<String> problems = ConcurrentHashMap.newKeySet();
            locks.listen(condition -> condition.problem().ifPresent(problem -> problems.add(problem.code())));
            nodes.start(locks, Key.of("relay"));

            await().atMost(Nodes.TIMEOUT).until(() -> {
                nodes.execute(WAITS.replace("*", "pg_cancel_backend(pid)"));
                return problems.contains("WARNED") || !nodes.nobodyElseStarted();
            });

            assertThat(nodes.nobodyElseStarted()).isTrue();
        }
    }
}

package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.Nodes.Running;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What singletons on a real Postgres do, by the rows of the contract. */
@Execution(ExecutionMode.CONCURRENT)
final class PostgresLocksTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    @Test
    void one_of_three_nodes_runs_it_and_another_takes_over_when_that_one_stops() throws Exception {
        Singleton a = nodes.startFirst(nodes.open("a"), KEY);
        Running first = nodes.awaitStart();
        for (String standby : List.of("b", "c")) {
            nodes.start(nodes.open(standby), KEY);
            Nodes.awaitReady(nodes.opened());
        }

        a.close();

        Running second = nodes.awaitStart();
        assertThat(first.isRunning()).isFalse();
        assertThat(second.term().node()).isIn("b", "c");
        assertThat(second.term().token()).isGreaterThan(first.term().token());
    }

    @Test
    void a_number_or_a_pair_is_the_lock_that_another_program_knows_by_it() throws Exception {
        try (Connection foreign = nodes.server.connect("postgres");
                Statement statement = foreign.createStatement()) {
            statement.execute("select pg_advisory_lock(-42), pg_advisory_lock(-1, 2147483647)");
            PostgresLocks locks = nodes.open("a");
            nodes.startFirst(locks, Key.number(-42));
            nodes.startFirst(locks, Key.pair(-1, Integer.MAX_VALUE));
            nodes.startFirst(locks, Key.number(42));
            assertThat(nodes.awaitStart().term().key()).isEqualTo(Key.number(42));

            statement.execute("select pg_advisory_unlock_all()");

            assertThat(List.of(
                            nodes.awaitStart().term().key(),
                            nodes.awaitStart().term().key()))
                    .containsExactlyInAnyOrder(Key.number(-42), Key.pair(-1, Integer.MAX_VALUE));
        }
    }

    @Test
    @Tag("thorough")
    void a_lock_that_a_foreign_session_holds_is_waited_for_and_then_taken() throws Exception {
        try (Connection foreign = nodes.server.connect("postgres");
                Statement statement = foreign.createStatement()) {
            statement.execute("select pg_advisory_lock(4711)");
            PostgresLocks locks = nodes.open("a");
            Singleton singleton = nodes.startFirst(locks, Key.number(4711));
            nodes.startFirst(locks, Key.of("beside"));
            nodes.awaitStart();
            assertThat(singleton.state()).isEqualTo(State.STANDBY);
        }
        assertThat(nodes.awaitStart().term().key()).isEqualTo(Key.number(4711));
    }

    @Test
    @Tag("thorough")
    void a_start_returns_at_once_while_the_database_is_down_and_runs_when_it_is_up() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes late = new Nodes(server)) {
            server.stop(Shutdown.FAST);
            PostgresLocks locks = late.openShort("a");
            Singleton singleton = late.start(locks, KEY);
            assertThat(singleton.awaitRunning(Duration.ofMillis(1))).isFalse();
            assertThat(Nodes.awaitProblem(locks).code()).isEqualTo("UNREACHABLE");

            server.startAgain();

            assertThat(singleton.awaitRunning(Nodes.TIMEOUT)).isTrue();
        }
    }

    @Test
    void a_function_that_makes_connections_serves_as_well_as_a_url() throws Exception {
        PostgresLocks.Builder builder = PostgresLocks.builder()
                .connections(() -> nodes.server.connect("postgres"))
                .namespace(nodes.namespace)
                .lease(Nodes.LEASE);
        Singleton singleton = nodes.startFirst(nodes.open(builder), KEY);
        nodes.awaitStart();
        Singleton other = nodes.start(nodes.open("b"), KEY);
        Nodes.awaitReady(nodes.opened());

        singleton.close();

        assertThat(nodes.awaitStart().term().node()).isEqualTo("b");
        assertThat(other.awaitRunning(Nodes.TIMEOUT)).isTrue();
    }

    @Test
    void without_any_way_to_connect_or_with_two_it_is_refused_at_once() {
        assertThatThrownBy(() -> PostgresLocks.builder().connect())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("url(...)", "dataSource(...)", "connections(...)");
        assertThatThrownBy(() -> nodes.builder("a").connections(() -> null).connect())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("url(...)", "connections(...)", "only one");
    }

    @Test
    @Tag("thorough")
    void a_node_has_one_connection_whatever_the_number_of_its_singletons() throws Exception {
        PostgresLocks locks = nodes.open("d3-holder");
        PostgresLocks waiting = nodes.open("d3-waiter");
        for (int i = 0; i < 50; i++) {
            nodes.startFirst(locks, Key.of("key-" + i));
        }
        for (int i = 0; i < 50; i++) {
            nodes.awaitStart();
            nodes.start(waiting, Key.of("key-" + i));
        }
        Nodes.awaitReady(waiting);

        assertThat(nodes.ask("select count(*) from pg_stat_activity where application_name like 'd3-%'"))
                .isEqualTo("2");
    }

    @Test
    @Tag("thorough")
    void with_stop_on_outage_a_lost_connection_stops_every_child_and_contending_resumes_by_itself() throws Exception {
        PostgresLocks locks = nodes.open(nodes.builder("d4").stopOnOutage());
        nodes.startFirst(locks, Key.of("one"));
        nodes.startFirst(locks, Key.of("two"));
        List<Running> before = List.of(nodes.awaitStart(), nodes.awaitStart());

        nodes.terminate("d4");

        for (Running each : before) {
            each.awaitEnd();
            assertThat(each.term().isHeld()).isFalse();
        }
        for (int i = 0; i < 2; i++) {
            Running again = nodes.awaitStart();
            assertThat(again.term().token())
                    .isGreaterThan(before.stream()
                            .filter(b -> b.term().key().equals(again.term().key()))
                            .findFirst()
                            .orElseThrow()
                            .term()
                            .token());
        }
    }

    @Test
    @Tag("thorough")
    void a_child_that_is_slow_to_stop_after_a_loss_is_down_before_another_node_starts_its_own() throws Exception {
        AtomicReference<Boolean> secondWasUp = new AtomicReference<>();
        PostgresLocks a = nodes.open(nodes.builder("d5-a").stopOnOutage());
        nodes.start(a, KEY, () -> {
            // As long as the lease allows, which is less than the other node settles for.
            await().atMost(Nodes.TIMEOUT).pollDelay(Duration.ofMillis(200)).until(() -> true);
            secondWasUp.set(!nodes.nobodyElseStarted());
        });
        Running first = nodes.awaitStart();
        nodes.start(nodes.open("d5-b"), KEY);

        nodes.terminate("d5-a");

        Running second = nodes.awaitStart();
        assertThat(first.isRunning()).isFalse();
        assertThat(secondWasUp.get()).isFalse();
        assertThat(second.term().token()).isGreaterThan(first.term().token());
    }

    @Test
    @Tag("thorough")
    void a_holder_that_fell_silent_is_dispossessed_soon_after_its_lease() throws Exception {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port())) {
            String url = "jdbc:postgresql://127.0.0.1:" + proxy.port() + "/postgres?"
                    + nodes.server.url().replaceFirst(".*\\?", "");
            nodes.startFirst(nodes.open(nodes.builder("d6-hung").url(url)), KEY);
            Running first = nodes.awaitStart();
            nodes.start(nodes.open("d6-next"), KEY);

            proxy.fallSilent();

            first.awaitEnd();
            Running second = nodes.awaitStart();
            assertThat(second.term().node()).isEqualTo("d6-next");
        }
    }

    @Test
    @Tag("thorough")
    void a_waiter_pins_no_snapshot_so_an_index_is_built_concurrently_beside_it() throws Exception {
        nodes.startFirst(nodes.open("d7-holder"), KEY);
        nodes.awaitStart();
        PostgresLocks waiter = nodes.open("d7-waiter");
        nodes.start(waiter, KEY);
        Nodes.awaitReady(waiter);
        nodes.execute("create table if not exists d7 (x int)");

        nodes.execute("create index concurrently on d7 (x)");

        await().atMost(Nodes.TIMEOUT)
                .until(() -> nodes.ask("select count(*) from pg_stat_activity where application_name like 'd7-%'"
                                + " and state = 'idle' and backend_xmin is null")
                        .equals("2"));
    }

    /** With this lease, a settle would take longer than the test waits. */
    @Test
    void a_clean_release_passes_the_key_on_without_a_settle() throws Exception {
        Lease lease = Lease.of(Duration.ofHours(1));
        Singleton holder = nodes.startFirst(nodes.open(nodes.builder("a").lease(lease)), KEY);
        nodes.awaitStart();
        PostgresLocks standby = nodes.open(nodes.builder("b").lease(lease));
        nodes.start(standby, KEY);
        nodes.startFirst(standby, Key.of("beside"));
        nodes.awaitStart(); // so the standby has tried both keys

        holder.close();

        assertThat(nodes.awaitStart().term().key()).isEqualTo(KEY);
    }

    @Test
    @Tag("thorough")
    void tokens_rise_over_crashes_of_the_server() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Nodes some = new Nodes(server)) {
            some.start(some.openShort("d10-a"), KEY);
            some.start(some.openShort("d10-b"), KEY);
            long last = some.awaitStart().term().token();
            for (int i = 0; i < 2; i++) {
                server.crash();
                server.startAgain();
                Running next = some.awaitStart();
                assertThat(next.term().token()).isGreaterThan(last);
                last = next.term().token();
            }
        }
    }

    @Test
    @Tag("thorough")
    void a_node_with_another_lease_is_refused_until_the_others_are_gone() throws Exception {
        PostgresLocks first = nodes.open("d13-first");
        Nodes.awaitReady(first);
        PostgresLocks odd = nodes.open(nodes.builder("d13-odd").lease(Lease.of(Duration.ofSeconds(3))));

        Condition.Problem problem = Nodes.awaitRefusal(odd);
        assertThat(problem.code()).isEqualTo("LEASE_DIFFERS");
        assertThat(problem.what()).contains("8 s").contains("3 s");

        first.close();
        Nodes.awaitReady(odd);
    }

    @Test
    @Tag("thorough")
    void who_holds_a_key_is_not_answered_for_ever_by_locks_that_are_closed() throws Exception {
        PostgresLocks locks = nodes.open("closed");
        Nodes.awaitReady(locks);
        locks.close();

        assertThatThrownBy(() -> locks.holder(KEY).toCompletableFuture().get(30, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("closed");
    }

    /** As a page does that shows thousands of keys. */
    @Test
    @Tag("thorough")
    void checks_go_on_while_somebody_never_stops_asking_who_holds_a_key() throws Exception {
        PostgresLocks locks = nodes.openShort("asked");
        Nodes.awaitReady(locks);
        AtomicBoolean enough = new AtomicBoolean();
        for (int i = 0; i < 100; i++) {
            askOn(locks, enough);
        }

        CountDownLatch checks = new CountDownLatch(3);
        locks.listenToChecks(check -> checks.countDown());

        assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        enough.set(true);
    }

    private static void askOn(PostgresLocks locks, AtomicBoolean enough) {
        if (!enough.get()) {
            locks.holder(KEY).thenRun(() -> askOn(locks, enough));
        }
    }

    @Test
    @Tag("thorough")
    void who_waits_for_a_second_answer_while_told_the_first_gets_both() throws Exception {
        PostgresLocks locks = nodes.open("asked-twice");
        CompletableFuture<Void> both = new CompletableFuture<>();
        locks.claim(KEY, new Nobody() {
            @Override
            public void granted(Hold hold) {
                // Nothing is answered before this returns, so it is certain who runs what follows the answer.
                locks.holder(KEY)
                        .thenAccept(
                                first -> locks.holder(KEY).toCompletableFuture().join())
                        .thenRun(() -> both.complete(null));
                hold.release();
            }
        });

        both.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    @Tag("thorough")
    void a_log_that_fails_costs_no_more_than_the_session_that_it_was_to_tell_of() throws Exception {
        Handler full = new Handler() {
            @Override
            public void publish(LogRecord record) {
                if (record.getMessage().contains("unlogged")) {
                    throw new IllegalStateException("The disk is full.");
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger log = Logger.getLogger("dev.highlander.postgres");
        log.addHandler(full);
        try {
            PostgresLocks locks = nodes.open("unlogged");
            Nodes.awaitReady(locks);
            CountDownLatch again = new CountDownLatch(1);
            locks.listen(condition -> {
                if (condition.phase() == Condition.Phase.READY) {
                    again.countDown();
                }
            });

            nodes.terminate("unlogged");

            assertThat(again.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            log.removeHandler(full);
        }
    }

    @Test
    @Tag("thorough")
    void closing_waits_for_one_lease_and_not_for_two_if_the_session_s_thread_is_stuck() {
        CountDownLatch never = new CountDownLatch(1);
        PostgresLocks locks = PostgresLocks.builder()
                .connections(() -> {
                    never.await();
                    throw new IllegalStateException("The test is over.");
                })
                .lease(Nodes.LEASE)
                .connect();
        long start = System.nanoTime();

        locks.close();

        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isLessThan(Nodes.LEASE.length().multipliedBy(2));
        never.countDown();
    }

    /** Each session works at first, as with an error that comes of a key. */
    @Test
    @Tag("thorough")
    void trouble_that_comes_back_after_the_first_check_is_logged_only_twice_and_tried_again_ever_more_slowly()
            throws Exception {
        Queue<String> warnings = new ConcurrentLinkedQueue<>();
        Handler keeper = new Handler() {
            @Override
            public void publish(LogRecord record) {
                if (record.getLevel().equals(Level.WARNING)
                        && record.getMessage().contains("troubled")) {
                    warnings.add(record.getMessage());
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger log = Logger.getLogger("dev.highlander.postgres");
        log.addHandler(keeper);
        try {
            PostgresLocks locks = nodes.open(nodes.builder("troubled").lease(Lease.of(Duration.ofMinutes(1))));
            CountDownLatch ended = new CountDownLatch(4);
            locks.listenToChecks(check -> {
                try {
                    nodes.terminate("troubled");
                    ended.countDown();
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });

            assertThat(ended.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(warnings)
                    .as("before and after the one return that is logged")
                    .hasSize(2);
        } finally {
            log.removeHandler(keeper);
        }
    }

    @Test
    void closing_while_a_key_is_being_granted_blames_nobody_who_was_not_told_of_it() throws Exception {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port())) {
            String url = "jdbc:postgresql://127.0.0.1:" + proxy.port() + "/postgres?"
                    + nodes.server.url().replaceFirst(".*\\?", "");
            PostgresLocks locks = nodes.open(nodes.builder("closing").url(url).lease(Lease.of(Duration.ofMinutes(1))));
            Nodes.awaitReady(locks);
            proxy.halve("mark 1");
            locks.claim(KEY, new Nobody());
            assertThat(proxy.awaitHalf()).isTrue();

            FutureTask<Void> closing = new FutureTask<>(locks::close, null);
            Thread closer = new Thread(closing, "closer");
            closer.start();
            await().atMost(Nodes.TIMEOUT).until(() -> closer.getState() == Thread.State.TIMED_WAITING);
            proxy.sendRest();

            closing.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /**
     * Some libraries interrupt every thread that they find. A thread that stays interrupted never waits, and the driver connects
     * on none.
     */
    @Test
    void a_node_whose_threads_were_interrupted_waits_and_connects_again() throws Exception {
        String name = "interrupted-" + nodes.namespace.name();
        PostgresLocks locks =
                nodes.open(nodes.builder(name).listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
        Nodes.awaitReady(locks);
        Thread session = thread("highlander-postgres " + name);
        Thread caller = thread("highlander-lifelines " + name);

        session.interrupt();
        caller.interrupt();
        await().atMost(Nodes.TIMEOUT).until(() -> !caller.isInterrupted());
        CompletableFuture<Problem> ended = Nodes.nextProblem(locks);
        nodes.terminate(name);
        assertThat(ended).succeedsWithin(Nodes.TIMEOUT);
        session.interrupt();

        Nodes.awaitReady(locks);
        await().atMost(Nodes.TIMEOUT).until(() -> !session.isInterrupted());
    }

    private static Thread thread(String name) {
        List<Thread> found = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(name))
                .toList();
        assertThat(found).as(name).hasSize(1);
        return found.get(0);
    }
}

package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Nodes.Running;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a lock written by hand falls into, first shown and then avoided. Two more are where they can be shown: a cancelled
 * wait for a standby in {@link HostsTest}, and a clock that stands still while the machine is suspended in the tests of
 * {@code Time} and of losing a key.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class TrapsTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    private static boolean flag(Statement statement, String sql) throws SQLException {
        try (ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getBoolean(1);
        }
    }

    @Test
    void trap_a_timeout_of_the_client_leaves_its_waiter_queued_on_the_server() throws Exception {
        Key key = Key.number(770_077);
        String waiters = "select count(*) from pg_locks where locktype = 'advisory' and not granted and objid = 770077";
        try (SilentProxy proxy = new SilentProxy(nodes.server.port());
                Connection holder = nodes.server.connect("postgres");
                Statement holding = holder.createStatement()) {
            holding.execute("select pg_advisory_lock(770077)");
            Connection byHand = nodes.server.connect("postgres");
            byHand.setNetworkTimeout(Runnable::run, 200);
            assertThatThrownBy(() -> byHand.createStatement().execute("select pg_advisory_lock(770077)"))
                    .isInstanceOf(SQLException.class);
            assertThat(byHand.isClosed()).isTrue();
            await("waits for a client that is gone")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> nodes.ask(waiters).equals("1"));
            String url = "jdbc:postgresql://127.0.0.1:" + proxy.port() + "/postgres?"
                    + nodes.server.url().replaceFirst(".*\\?", "");
            PostgresLocks locks = nodes.open(nodes.builder("trap-waits").url(url));
            nodes.start(locks, key);
            Nodes.awaitReady(locks);

            proxy.fallSilent();

            assertThat(Nodes.awaitProblem(locks).code()).isEqualTo("UNREACHABLE");
            assertThat(nodes.ask(waiters)).as("nobody else waits").isEqualTo("1");
        }
        await().atMost(Nodes.TIMEOUT).until(() -> nodes.ask(waiters).equals("0"));
    }

    @Test
    void trap_a_batch_that_fails_keeps_the_locks_that_it_took() throws Exception {
        try (PostgresServer small = withFewLocks(18, 10);
                Nodes some = new Nodes(small)) {
            String held = "select count(*) from pg_locks where locktype = 'advisory' and mode = 'ExclusiveLock'";
            try (Connection byHand = small.connect("postgres");
                    Statement statement = byHand.createStatement()) {
                assertThatThrownBy(() ->
                                statement.execute("select pg_try_advisory_lock(i) from generate_series(1, 1000000) i"))
                        .isInstanceOf(SQLException.class)
                        .hasMessageContaining("shared memory");
                assertThat(flag(statement, "select (" + held + ") > 100"))
                        .as("locks that nobody was told of")
                        .isTrue();
                statement.execute("select pg_advisory_unlock_all()");
                statement.execute("do $$ declare i bigint := 0; begin loop i := i + 1;"
                        + " begin perform pg_advisory_lock_shared(i); exception when out_of_memory then exit; end;"
                        + " end loop; end $$");
                statement.execute("select count(pg_advisory_unlock_shared(i)) from generate_series(1, 5) i");
                PostgresLocks locks = some.open("trap-batch");
                for (int i = 0; i < 200; i++) {
                    locks.claim(Key.of("key-" + i), new Nobody());
                }

                assertThat(Nodes.awaitRefusal(locks).code()).isEqualTo("LOCK_TABLE_FULL");

                // It tries again after some seconds, and gets some again: what counts is that it lets go in between.
                await().atMost(Nodes.TIMEOUT).until(() -> flag(statement, "select (" + held + ") = 0"));
            }
        }
    }

    @Test
    void trap_a_full_table_of_locks_is_full_for_all_sessions() throws Exception {
        try (PostgresServer small = withFewLocks(18, 10);
                Nodes some = new Nodes(small);
                Connection other = small.connect("postgres");
                Statement statement = other.createStatement()) {
            PostgresLocks locks = some.open("trap-full");
            Nodes.awaitReady(locks);

            Keeper keeper = new Keeper();
            for (int i = 0; i < 1000; i++) {
                locks.claim(Key.of("key-" + i), keeper);
            }

            // Three quarters of 10 times 20, but for the few that were others' when the node came.
            String held = "select count(*) from pg_locks where locktype = 'advisory' and mode = 'ExclusiveLock'";
            await().atMost(Nodes.TIMEOUT).until(() -> flag(statement, "select (" + held + ") > 120"));
            CountDownLatch checks = new CountDownLatch(10); // two leases: each key was tried again
            locks.listenToChecks(check -> checks.countDown());
            assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(flag(statement, "select (" + held + ") <= 150")).isTrue();
            assertThat(locks.condition().phase()).isEqualTo(Condition.Phase.READY);
            assertThat(flag(statement, "select bool_and(pg_try_advisory_lock(i)) from generate_series(1, 20) i"))
                    .as("another session's locks")
                    .isTrue();
            keeper.end();
        }
    }

    @Test
    void trap_a_full_table_of_locks_nor_do_several_nodes_fill_it_together() throws Exception {
        try (PostgresServer small = withFewLocks(18, 20);
                Nodes some = new Nodes(small);
                Connection other = small.connect("postgres");
                Statement statement = other.createStatement()) {
            Keeper keeper = new Keeper();
            List<PostgresLocks> three = List.of(some.open("one"), some.open("two"), some.open("three"));
            for (PostgresLocks locks : three) {
                Nodes.awaitReady(locks);
            }
            CountDownLatch checks = new CountDownLatch(15);
            for (PostgresLocks locks : three) {
                AtomicBoolean claimed = new AtomicBoolean();
                locks.listenToChecks(check -> {
                    // On the session's thread, so they come at once. A few at a time use the room of the last check.
                    if (!claimed.getAndSet(true)) {
                        for (int i = 0; i < 500; i++) {
                            locks.claim(Key.of(locks.node().name() + i), keeper);
                        }
                    }
                    checks.countDown();
                });
            }

            await().atMost(Nodes.TIMEOUT).pollInterval(Duration.ofMillis(5)).until(() -> {
                assertThat(flag(statement, "select bool_and(pg_try_advisory_lock(i)) from generate_series(1, 20) i"))
                        .isTrue();
                statement.execute("select pg_advisory_unlock_all()");
                return checks.getCount() == 0 && keeper.holds.size() >= 200;
            });

            assertThat(keeper.holds).hasSizeBetween(200, 320);
            assertThat(three).allMatch(locks -> locks.condition().phase() == Condition.Phase.READY);
            keeper.end();
        }
    }

    @Test
    void what_a_node_may_hold_grows_when_others_give_theirs_back() throws Exception {
        try (PostgresServer small = withFewLocks(18, 10);
                Nodes some = new Nodes(small);
                Connection other = small.connect("postgres");
                Statement statement = other.createStatement()) {
            statement.execute("select pg_advisory_lock(i) from generate_series(1, 140) i");
            PostgresLocks locks = some.open("late");
            Nodes.awaitReady(locks);
            Keeper keeper = new Keeper();
            for (int i = 0; i < 100; i++) {
                locks.claim(Key.of("key-" + i), keeper);
            }
            await().atMost(Nodes.TIMEOUT).until(() -> keeper.holds.size() >= 10);

            statement.execute("select pg_advisory_unlock_all()");

            await().atMost(Nodes.TIMEOUT).until(() -> keeper.holds.size() == 100);
            keeper.end();
        }
    }

    @Test
    void trap_discard_all_on_the_session_drops_its_locks_without_a_word() throws Exception {
        AtomicReference<Connection> leaked = new AtomicReference<>();
        PostgresLocks locks = nodes.open(PostgresLocks.builder()
                .connections(() -> {
                    Connection connection = DriverManager.getConnection(nodes.server.url());
                    leaked.set(connection);
                    return connection;
                })
                .namespace(nodes.namespace)
                .lease(Nodes.LEASE));
        nodes.startFirst(locks, KEY);
        Running first = nodes.awaitStart();
        CountDownLatch told = new CountDownLatch(1);
        locks.listen(condition -> condition
                .problem()
                .filter(problem -> problem.code().equals("LOCK_GONE"))
                .ifPresent(problem -> told.countDown()));

        try (Statement statement = leaked.get().createStatement()) {
            statement.execute("discard all");
        }

        first.awaitEnd();
        assertThat(told.await(120, TimeUnit.SECONDS)).isTrue();
        assertThat(nodes.awaitStart().term().token()).isGreaterThan(first.term().token());
    }

    @Test
    void trap_an_interrupt_of_a_virtual_thread_closes_the_connection_that_it_uses_and_drops_its_locks()
            throws Exception {
        Connection byHand = nodes.server.connect("postgres");
        CompletableFuture<Void> asleep = new CompletableFuture<>();
        Thread sleeper = Thread.startVirtualThread(() -> {
            try (Statement statement = byHand.createStatement()) {
                statement.execute("select pg_sleep(30)");
                asleep.complete(null);
            } catch (SQLException e) {
                asleep.completeExceptionally(e);
            }
        });
        await().atMost(Nodes.TIMEOUT)
                .until(() -> nodes.ask("select count(*) from pg_stat_activity where query = 'select pg_sleep(30)'")
                        .equals("1"));
        sleeper.interrupt();
        assertThatThrownBy(() -> asleep.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(SQLException.class);
        assertThat(byHand.isClosed()).isTrue();
        CompletableFuture<Singleton> started = new CompletableFuture<>();
        CountDownLatch enough = new CountDownLatch(1);
        Thread user = Thread.startVirtualThread(() -> {
            started.complete(nodes.start(nodes.open("trap-virtual"), KEY));
            awaitQuietly(enough);
        });
        started.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Running running = nodes.awaitStart();
        CountDownLatch checks = new CountDownLatch(3);
        nodes.opened().listenToChecks(check -> checks.countDown());

        user.interrupt();

        assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(running.term().isHeld()).isTrue();
        enough.countDown();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A claimant that keeps what it is granted until the end. */
    private static final class Keeper extends Nobody {
        private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();
        private volatile boolean over;

        @Override
        public void granted(Hold hold) {
            holds.add(hold);
            if (over) {
                hold.release();
            }
        }

        void end() {
            over = true;
            holds.forEach(Hold::release);
        }
    }

    /** A standby waits for more keys than it may take at once. Keys that others hold need no room, so it must try all of them. */
    @ParameterizedTest
    @ValueSource(ints = {14, 18})
    void the_last_key_is_taken_over_when_its_holder_leaves_without_a_message(int major) throws Exception {
        int keys = 100; // half of the table of locks
        try (PostgresServer small = withFewLocks(major, 10);
                Nodes some = new Nodes(small);
                Connection holder = small.connect("postgres");
                Statement statement = holder.createStatement()) {
            statement.execute("select pg_advisory_lock(i) from generate_series(1, " + keys + ") i");
            PostgresLocks standby = some.open("standby");
            CompletableFuture<Key> granted = new CompletableFuture<>();
            for (int i = 1; i <= keys; i++) {
                standby.claim(Key.number(i), new Nobody() {
                    @Override
                    public void granted(Hold hold) {
                        hold.release();
                        granted.complete(hold.key());
                    }
                });
            }
            CountDownLatch checks = new CountDownLatch(2); // by then, each new claim has had its first try
            standby.listenToChecks(check -> checks.countDown());
            assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            statement.execute("select pg_advisory_unlock(" + keys + ")");

            assertThat(granted).succeedsWithin(Nodes.TIMEOUT).isEqualTo(Key.number(keys));
        }
    }

    private static PostgresServer withFewLocks(int major, int locksPerConnection) {
        return PostgresServer.builder()
                .major(major)
                .setting("max_locks_per_transaction", Integer.toString(locksPerConnection))
                .setting("max_connections", "20")
                .start();
    }
}

package dev.highlander.jdbc;

import static dev.highlander.jdbc.Administrator.execute;
import static dev.highlander.jdbc.JdbcContract.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.jdbc.internal.sql.LifeId;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The side of tables in reservations. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class ReservationsTest {
    private static final String ID = UUID.randomUUID().toString();
    private static final List<String> IDS = List.of(ID);

    private static JdbcLocks reached(String url, String node) {
        JdbcLocks locks = JdbcLocks.builder().url(url).node(Node.named(node)).connect();
        Nodes.awaitCondition(locks, Condition::isReached);
        return locks;
    }

    private static ReservationShelf shelf(JdbcLocks locks) {
        return ReservationShelf.of(locks).orElseThrow();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreException(LocksUnavailableException.class)
                .until(condition);
    }

    private static String inMemory() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:h2:mem:", "jdbc:hsqldb:mem:"})
    void reservations_are_records_about_named_keys(String database) {
        try (JdbcLocks locks = reached(database + UUID.randomUUID(), "node")) {
            ReservationShelf shelf = shelf(locks);
            assertThat(shelf.replace(ID, "", "first")).isTrue();
            assertThat(shelf.replace(ID, "", "second")).isFalse();
            assertThat(shelf.read(IDS))
                    .isEqualTo(Map.of(ID, "first"))
                    .isEqualTo(((KeyShelf) locks.jobRecords()).readKeyRecords());
            assertThat(shelf.covers(Key.of("backup"))).isTrue();
            assertThat(shelf.covers(Key.parse("#1"))).isFalse();
        }
    }

    @Test
    void a_run_outlasts_an_outage_while_its_successor_waits() throws Exception {
        try (MySqlServer server = MySqlContract.start(Make.MARIADB);
                Wire wire = new Wire(server.port());
                JdbcLocks first = reached(server.url(wire.port()), "holder");
                JdbcLocks second = reached(server.url(), "standby");
                Highlander holder = Highlander.with(first).withoutShutdownHook();
                Highlander standby = Highlander.with(second).withoutShutdownHook()) {
            CountDownLatch began = new CountDownLatch(1);
            CountDownLatch mayEnd = new CountDownLatch(1);
            List<String> events = new CopyOnWriteArrayList<>();
            holder.schedule("backup", Schedule.fixedRate(Duration.ofHours(1)), run -> {
                began.countDown();
                mayEnd.await();
                events.add("finished");
            });
            await(() -> began.getCount() == 0);
            standby.run("backup", term -> {
                events.add("successor");
                new CountDownLatch(1).await();
            });

            wire.silence();
            await(() -> standby.locks()
                    .holder(Key.of("backup"))
                    .toCompletableFuture()
                    .get()
                    .filter(taken -> taken.node().equals("standby"))
                    .isPresent());
            wire.heal();
            await(() -> holder.locks().condition().isReached());
            mayEnd.countDown();

            await(() -> events.contains("successor"));
            assertThat(events).containsExactly("finished", "successor");
        }
    }

    @Test
    void only_living_nodes_of_the_namespace_count_as_unmarked() throws Exception {
        String url = inMemory();
        try (JdbcLocks locks = reached(url, "new")) {
            olderLife(url, "old", Namespace.DEFAULT);
            olderLife(url, TableDirectory.VISITOR, Namespace.DEFAULT);
            olderLife(url, "neighbour", new Namespace("another"));

            assertThat(shelf(locks).unmarkedNodes()).containsExactly("old");
            await(() -> shelf(locks).unmarkedNodes().isEmpty());
        }
    }

    private static void olderLife(String url, String node, Namespace namespace) throws Exception {
        String id = LifeId.random(namespace).substring(0, 28) + "12345678";
        execute(url, "insert into highlander_node values ('" + id + "', 1, 0, 8000, '" + node + "')");
    }

    @Test
    void a_release_proves_the_end_of_its_term_and_a_deleted_life_does_not() throws Exception {
        String url = inMemory();
        try (JdbcLocks first = reached(url, "first");
                JdbcLocks second = reached(url, "second")) {
            Claimed released = new Claimed(first, "backup");
            released.end();
            Claimed next = new Claimed(second, "backup");
            await(() -> next.await().hasSeenEndOf(released.await().token()));

            execute(url, "update highlander_key set holder = 'a deleted life'");
            Claimed last = new Claimed(first, "backup");
            Hold hold = last.await();
            var _ = shelf(first).read(IDS); // a proof arrives before the next answer
            assertThat(hold.hasSeenEndOf(next.await().token())).isFalse();
            next.end();
            last.end();
        }
    }

    @Test
    void postgres_may_lack_lock_or_deny_the_table() throws Exception {
        try (PostgresServer server = PostgresServer.builder().start()) {
            JdbcContract.administer(server.url(), "postgresql", "create user " + USER + " password '" + USER + "'");
            String ordinary =
                    "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=" + USER + "&password=" + USER;
            lackLockAndDeny(Nodes.settled(server.url()), ordinary, "lock table highlander_job");
        }
    }

    @ParameterizedTest
    @EnumSource
    void mysql_may_lack_lock_or_deny_the_table(Make make) throws Exception {
        try (MySqlServer server = MySqlContract.start(make)) {
            String ordinary = server.url().replace("user=root", "user=" + USER + "&password=" + USER)
                    + "&allowPublicKeyRetrieval=true";
            lackLockAndDeny(server.url(), ordinary, "lock tables highlander_job write");
        }
    }

    /** One child runs through all of this. */
    private static void lackLockAndDeny(String administrator, String ordinary, String lockTable) throws Exception {
        execute(administrator, "alter table highlander_job rename to absent");
        try (JdbcLocks owner = reached(administrator, "owner");
                JdbcLocks early = reached(ordinary, "early")) {
            Claimed relay = new Claimed(early, "relay");
            relay.await();
            await(() -> shelf(early).read(IDS).isEmpty());
            assertThat(shelf(owner).unmarkedNodes()).isEmpty();

            execute(administrator, "alter table absent rename to highlander_job");
            await(() -> shelf(owner).replace(ID, "", "reserved"));
            Connection locking = Administrator.leaveUnfinished(administrator, lockTable);
            try (locking) {
                assertThatThrownBy(() -> shelf(early).read(IDS)).hasMessageContaining("LOCKED");
                assertThatThrownBy(() -> shelf(early).replace(ID, "reserved", "free"))
                        .hasMessageContaining("LOCKED");
                assertThat(shelf(early).unmarkedNodes()).isEmpty();
            }

            execute(administrator, "revoke update on highlander_job from " + USER);
            assertThatThrownBy(() -> shelf(early).read(IDS)).isInstanceOf(LocksUnavailableException.class);
            await(() -> shelf(early).read(IDS).isEmpty());
            try (JdbcLocks late = reached(ordinary, "late")) {
                await(() -> shelf(late).read(IDS).isEmpty());
                assertThat(shelf(owner).unmarkedNodes()).containsExactly("early", "late");

                execute(administrator, "grant update on highlander_job to " + USER);
                assertThat(relay.isLost()).isFalse();
                relay.end();
                await(() -> shelf(owner).unmarkedNodes().isEmpty());
                await(() -> shelf(late).read(IDS).containsKey(ID));
            }
        }
    }
}

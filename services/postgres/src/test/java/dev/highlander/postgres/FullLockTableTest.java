package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Nodes.Running;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Somebody else fills the server's table of locks, as a dump of thousands of tables does: what runs goes on. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class FullLockTableTest {
    private PostgresServer small;
    private Nodes nodes;
    private Connection somebody;
    private Statement statement;

    @BeforeEach
    void open() throws SQLException {
        small = PostgresServer.builder()
                .major(18)
                .setting("max_locks_per_transaction", "10")
                .setting("max_connections", "20")
                .start();
        nodes = new Nodes(small);
        somebody = small.connect("postgres");
        statement = somebody.createStatement();
    }

    @AfterEach
    void close() throws SQLException {
        somebody.close();
        nodes.close();
        small.close();
    }

    /** Two leases, in which whatever is wanted is tried again. */
    private void awaitChecks(PostgresLocks locks) throws InterruptedException {
        CountDownLatch checks = new CountDownLatch(10);
        locks.listenToChecks(check -> checks.countDown());
        assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    /** The holder frees its spare places to say that it stops announcing. Then these are filled too. */
    private void fill() throws SQLException {
        try (Notifications heard = new Notifications(nodes)) {
            takeAllPlaces();
            heard.skipTo("quiet");
        }
        takeAllPlaces();
    }

    private void takeAllPlaces() throws SQLException {
        statement.execute("do $$ declare i bigint := 1000; begin loop i := i + 1;"
                + " begin perform pg_advisory_lock_shared(i); exception when out_of_memory then exit; end;"
                + " end loop; end $$");
    }

    private int lockedByNodes() throws SQLException {
        try (ResultSet row = statement.executeQuery("select count(*) from pg_locks where locktype = 'advisory'"
                + " and mode = 'ExclusiveLock' and pid <> pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }

    @Test
    void a_node_that_stands_by_for_other_keys_keeps_the_one_that_it_runs() throws Exception {
        statement.execute("select pg_advisory_lock(i) from generate_series(1, 20) i");
        PostgresLocks locks = nodes.open("a");
        nodes.startFirst(locks, Key.of("relay"));
        Running relay = nodes.awaitStart();
        for (int i = 1; i <= 20; i++) {
            locks.claim(Key.number(i), new Nobody());
        }

        fill();
        awaitChecks(locks);
        assertThat(relay.isRunning()).as("with no place left").isTrue();

        // Now the first ones of a batch are got, and then it fails.
        statement.execute("select count(pg_advisory_unlock(i)) from generate_series(1, 4) i");
        awaitChecks(locks);
        assertThat(relay.isRunning()).as("with some places left").isTrue();
        assertThat(locks.condition().phase()).isEqualTo(Condition.Phase.READY);
        assertThat(locks.condition().problem()).map(Condition.Problem::code).contains("LOCK_TABLE_FULL");
        await("what it got of a batch that failed is given back")
                .atMost(Nodes.TIMEOUT)
                .until(() -> lockedByNodes() == 1);

        statement.execute("select pg_advisory_unlock_all()");
        nodes.start(locks, Key.of("another"));
        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
        assertThat(relay.isRunning()).isTrue();
    }

    @Test
    void a_node_that_gives_a_key_back_keeps_the_others() throws Exception {
        PostgresLocks locks = nodes.open("a");
        Singleton another = nodes.startFirst(locks, Key.of("another"));
        nodes.awaitStart();
        nodes.startFirst(locks, Key.of("relay"));
        Running relay = nodes.awaitStart();
        fill();

        another.close();

        await("the other key is free").atMost(Nodes.TIMEOUT).until(() -> lockedByNodes() == 1);
        awaitChecks(locks);
        assertThat(relay.isRunning()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }

    @Test
    void a_node_that_finds_one_place_keeps_what_it_has_and_starts_the_next_key_when_there_is_room() throws Exception {
        PostgresLocks locks = nodes.open("a");
        nodes.startFirst(locks, Key.of("relay"));
        Running relay = nodes.awaitStart();
        fill();
        statement.execute("select pg_advisory_unlock_shared(1001)");

        nodes.start(locks, Key.of("another"));

        awaitChecks(locks);
        assertThat(relay.isRunning()).isTrue();
        assertThat(nodes.nobodyElseStarted()).isTrue();
        statement.execute("select pg_advisory_unlock_all()");
        assertThat(nodes.awaitStart().term().key()).isEqualTo(Key.of("another"));
        assertThat(relay.isRunning()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }

    @Test
    void a_node_that_is_asked_who_runs_a_key_keeps_it() throws Exception {
        PostgresLocks locks = nodes.open("a");
        nodes.startFirst(locks, Key.of("relay"));
        Running relay = nodes.awaitStart();
        fill();

        assertThat(locks.holder(Key.of("relay")))
                .failsWithin(Nodes.TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("out of shared memory");

        awaitChecks(locks);
        assertThat(relay.isRunning()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }
}

package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.JdbcSchema;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node with advisory locks must not start a key that a node with tables runs on the same database. */
@Tag("thorough")
class AdvisoryLocksBesideTablesTest {
    private static final Lease STEADY = Lease.of(Duration.ofSeconds(8));

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final BlockingQueue<String> started = new LinkedBlockingQueue<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    private Singleton start(Locks locks, String key) {
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        Singleton singleton = highlander.start(Key.of(key), highlander.task(key, term -> {
            started.add(key + " on " + term.node());
            new CountDownLatch(1).await();
        }));
        open.push(singleton);
        return singleton;
    }

    private String nextStart() throws InterruptedException {
        return started.poll(2, TimeUnit.MINUTES);
    }

    @Test
    void a_key_waits_while_a_living_node_holds_it_in_the_tables() throws Exception {
        execute("create schema other; set search_path = other;" + JdbcSchema.sql("postgres", STEADY));
        Locks tables = JdbcLocks.builder()
                .url(server.url(database) + "&currentSchema=other")
                .lease(STEADY)
                .node(Node.named("tables"))
                .connect();
        open.push(tables);
        Singleton relay = start(tables, "relay");
        assertThat(nextStart()).isEqualTo("relay on tables");
        // The row that a crashed node leaves behind.
        execute("set search_path = other; insert into highlander_node values ('dead', 1, 0, 60000, 'dead');"
                + " insert into highlander_key values (encode(sha256('default\\000left'), 'hex'), 'dead', 1, 'left')");

        Locks advisory = PostgresLocks.builder()
                .url(server.url(database))
                .lease(STEADY)
                .node(Node.named("advisory"))
                .connect();
        open.push(advisory);
        CompletableFuture<Problem> named = new CompletableFuture<>();
        open.push(advisory.listen(condition -> condition
                .problem()
                .filter(problem -> problem.code().equals("HELD_IN_TABLES"))
                .ifPresent(named::complete)));
        start(advisory, "relay");
        start(advisory, "left");
        Singleton free = start(advisory, "free");

        assertThat(nextStart()).isEqualTo("free on advisory");
        assertThat(named.get(2, TimeUnit.MINUTES).what()).containsAnyOf("node tables", "node dead");

        execute("update other.highlander_node set lease_ms = 8000 where run_id = 'dead'");
        assertThat(nextStart()).as("a beat that stands still").isEqualTo("left on advisory");

        relay.close();
        assertThat(nextStart()).isEqualTo("relay on advisory");

        // A key is not taken back if a node of the tables has taken it during the outage.
        execute("set search_path = other; insert into highlander_node values ('quick', 1, 0, 600000, 'quick');"
                + " insert into highlander_key values (encode(sha256('default\\000free'), 'hex'), 'quick', 1, 'free')");
        execute(
                "select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and application_name = 'advisory'");
        Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> free.state() == State.SETTLING);
    }
}

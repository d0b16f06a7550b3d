package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.postgres.Nodes.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Some session listens and stays in a transaction, so the server's queue of notifications fills up: what runs goes on. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class NotificationQueueTest {
    private static final Key ANOTHER = Key.of("another");

    private PostgresServer server;
    private Nodes nodes;
    private Connection somebody;
    private Running relay;
    private PostgresLocks locks;

    @BeforeEach
    void open() {
        server = PostgresServer.builder()
                .major(18)
                .setting("max_notify_queue_pages", "64")
                .start();
        nodes = new Nodes(server);
    }

    private void startRelayAndListener() throws Exception {
        locks = nodes.open("a");
        nodes.startFirst(locks, Key.of("relay"));
        relay = nodes.awaitStart();
        somebody = server.connect("postgres");
        somebody.createStatement().execute("listen chatter");
        somebody.setAutoCommit(false);
        somebody.createStatement().execute("select");
    }

    @AfterEach
    void close() throws SQLException {
        if (somebody != null) {
            somebody.close();
        }
        nodes.close();
        server.close();
    }

    /** Up to that part of it, or until it takes no more. */
    private void fill(double part) throws SQLException {
        try (Connection chatty = server.connect("postgres");
                Statement statement = chatty.createStatement()) {
            for (double used = 0; used < part; ) {
                statement.execute("notify chatter, '" + used + "x".repeat(7000) + "'");
                try (ResultSet row = statement.executeQuery("select pg_notification_queue_usage()")) {
                    row.next();
                    used = row.getDouble(1);
                }
            }
        }
    }

    private int logged(String words) throws IOException {
        return Files.readString(server.logFile()).split(words, -1).length - 1;
    }

    /** The server warns whoever says something then, every few seconds. */
    @Test
    void a_warning_that_it_is_half_full_is_none_about_the_key_that_is_started() throws Exception {
        startRelayAndListener();
        fill(0.55);
        int before = logged("NOTIFY queue is");

        await("a warning to the node").atMost(Nodes.TIMEOUT).until(() -> {
            Singleton another = nodes.start(locks, ANOTHER);
            assertThat(nodes.awaitStart().term().key()).isEqualTo(ANOTHER);
            another.close();
            return logged("NOTIFY queue is") > before;
        });

        assertThat(relay.isRunning()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }

    @Test
    void when_it_is_full_nothing_starts_until_there_is_room() throws Exception {
        startRelayAndListener();
        try (Notifications heard = new Notifications(nodes)) {
            fill(0.3);
            heard.skipTo("quiet");
            fill(2);
        } catch (SQLException e) {
            assertThat(e.getSQLState()).isEqualTo("54000");
        }
        int before = logged("too many notifications");
        nodes.start(locks, ANOTHER);
        await("a try").atMost(Nodes.TIMEOUT).until(() -> logged("too many notifications") > before);
        assertThat(nodes.nobodyElseStarted()).isTrue();

        somebody.rollback();

        assertThat(nodes.awaitStart().term().key()).isEqualTo(ANOTHER);
        assertThat(relay.isRunning()).isTrue();
        assertThat(locks.condition()).isEqualTo(Condition.ready());
    }

    /** The holder has promised to announce its checks, and can't even take that back. */
    @Test
    void when_it_fills_up_between_two_checks_the_child_stops_and_starts_again_when_there_is_room() throws Exception {
        startRelayAndListener();
        CompletableFuture<Condition.Problem> problem = Nodes.nextProblem(locks);

        assertThatThrownBy(() -> nodes.execute(
                        "select pg_notify('chatter', i || repeat('x', 7000)) from generate_series(1, 100) i"))
                .hasMessageContaining("too many notifications");

        relay.awaitEnd();
        assertThat(problem.getNow(null)).extracting(Condition.Problem::code).isEqualTo("NOTIFY_QUEUE_FULL");
        somebody.close();
        assertThat(nodes.awaitStart().term().token()).isGreaterThan(relay.term().token());
    }
}

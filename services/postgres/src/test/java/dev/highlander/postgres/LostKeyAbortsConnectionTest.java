package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.Pool;
import dev.highlander.embedded.Pool.LogIn;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.lock.Key;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A child waits for a database that answers nothing any more, and its key is lost. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class LostKeyAbortsConnectionTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();
    private final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    private Object next() throws InterruptedException {
        Object next = seen.poll(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("what comes next").isNotNull();
        return next;
    }

    private static String statementOf(String node) {
        return "select pg_sleep(3600) as \"" + node + "\"";
    }

    /** Its child waits for the server's answer. */
    private void awaitWait(String node) throws InterruptedException {
        assertThat(next()).isInstanceOf(Term.class);
        await("a statement that runs")
                .atMost(Nodes.TIMEOUT)
                .until(() -> running(node).equals("1"));
    }

    private void awaitCancel(String node) {
        await("the end of the statement")
                .atMost(Nodes.TIMEOUT)
                .until(() -> running(node).equals("0"));
    }

    private String running(String node) throws SQLException {
        return nodes.ask(
                "select count(*) from pg_stat_activity where state = 'active' and query = '" + statementOf(node) + "'");
    }

    private Singleton start(String node, DataSource database) {
        Highlander highlander =
                Highlander.with(nodes.open(nodes.builder(node).stopOnOutage())).whenStuck(WhenStuck.REPORT);
        AtomicBoolean again = new AtomicBoolean();
        return highlander.start(KEY, highlander.task("relay", term -> {
            if (again.getAndSet(true)) {
                new CountDownLatch(1).await(); // after its settle, the key comes back
            }
            seen.add(term);
            try (Connection connection = database.getConnection()) {
                connection.createStatement().execute(statementOf(node));
            } catch (SQLException e) {
                seen.add(e);
                if (!term.isHeld()) {
                    assertThatThrownBy(database::getConnection)
                            .isInstanceOf(SQLException.class)
                            .hasMessageContaining("another node may start");
                    seen.add("no connection any more");
                }
                throw e;
            }
        }));
    }

    private LogIn logIn(PostgresServer server) {
        String[] both = URI.create(server.libpqUrl("postgres")).getUserInfo().split(":", 2);
        return new LogIn("jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres", both[0], both[1]);
    }

    @ParameterizedTest
    @EnumSource(names = {"HIKARI", "TOMCAT", "DBCP", "C3P0", "AGROAL", "THE_DRIVERS_OWN"})
    void a_lost_key_aborts_the_connection_and_the_child_ends(Pool kind) throws Exception {
        DataSource pool = kind.open(logIn(nodes.server), Map.of());
        String node = "frozen-" + kind;
        Singleton singleton = start(node, TermDataSource.of(pool));
        try {
            awaitWait(node);

            nodes.terminate(node);

            assertThat(next()).isInstanceOf(SQLException.class);
            assertThat(next()).isEqualTo("no connection any more");
            awaitCancel(node);
        } finally {
            singleton.close();
            if (pool instanceof AutoCloseable closeable) {
                closeable.close();
            }
        }
    }

    /** An orderly stop leaves the child time to finish its step; but not beyond its key. */
    @Test
    void a_lost_key_aborts_the_connection_in_an_orderly_stop_too() throws Exception {
        Singleton singleton =
                start("steps-down", TermDataSource.of(Pool.THE_DRIVERS_OWN.open(logIn(nodes.server), Map.of())));
        awaitWait("steps-down");
        singleton.stepDown(Duration.ofMinutes(5));

        nodes.terminate("steps-down");

        assertThat(next()).isInstanceOf(SQLException.class);
        singleton.close();
    }

    @Test
    void connections_of_other_threads_are_their_own() throws Exception {
        try (HikariDataSource pool = (HikariDataSource) Pool.HIKARI.open(logIn(nodes.server), Map.of())) {
            pool.setMaximumPoolSize(2);
            DataSource database = TermDataSource.of(pool);
            try (Connection another = database.getConnection()) {
                assertThat(another.isWrapperFor(org.postgresql.PGConnection.class))
                        .isTrue();
                Singleton singleton = start("beside", database);
                awaitWait("beside");

                nodes.terminate("beside");

                assertThat(next()).isInstanceOf(SQLException.class);
                assertThat(another.isValid(10)).isTrue();
                singleton.close();
            }
            assertThat(DatabaseUrl.of(database)).isPresent();
        }
    }
}

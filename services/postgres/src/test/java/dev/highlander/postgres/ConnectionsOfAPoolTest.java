package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.lock.Key;
import dev.highlander.lock.Node;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code connections(pool::getConnection)}: what the pool gets back is closed, and it gets everything back. */
@Tag("thorough")
final class ConnectionsOfAPoolTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();
    private final HikariDataSource pool = new HikariDataSource();

    @BeforeEach
    void fill() {
        pool.setJdbcUrl(nodes.server.url());
        pool.setMaximumPoolSize(2);
        pool.setMinimumIdle(0);
        pool.setConnectionTimeout(60_000);
    }

    @AfterEach
    void closeAll() {
        nodes.close();
        pool.close();
    }

    private void start() throws InterruptedException {
        nodes.start(
                nodes.open(PostgresLocks.builder()
                        .connections(pool::getConnection)
                        .namespace(nodes.namespace)
                        .node(Node.named("of-a-pool"))
                        .stopOnOutage()
                        .lease(Nodes.SHORT_LEASE)),
                KEY);
        nodes.awaitStart();
    }

    @Test
    void nobody_else_gets_the_locks_and_settings_of_a_session_that_was_closed() throws Exception {
        start();

        nodes.close();

        try (Connection next = pool.getConnection();
                Statement statement = next.createStatement();
                ResultSet row = statement.executeQuery("select (select count(*) from pg_locks where locktype ="
                        + " 'advisory' and pid = pg_backend_pid()), (select count(*) from pg_listening_channels()),"
                        + " current_setting('idle_session_timeout')")) {
            row.next();
            assertThat(row.getInt(1)).as("locks").isZero();
            assertThat(row.getInt(2)).as("channels").isZero();
            assertThat(row.getString(3)).isEqualTo("0");
        }
    }

    @Test
    void a_session_that_was_ended_leaves_its_place_in_the_pool() throws Exception {
        start();
        for (int i = 0; i < 3; i++) {
            nodes.terminate("of-a-pool");
            nodes.awaitStart();
        }

        try (Connection other = pool.getConnection()) {
            assertThat(other.isValid(60)).isTrue();
        } catch (SQLException e) {
            throw new AssertionError("There is one left for the application.", e);
        }
    }
}

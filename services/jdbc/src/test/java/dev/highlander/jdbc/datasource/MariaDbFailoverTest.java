package dev.highlander.jdbc.datasource;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.internal.database.SessionQuestion;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a failover, the number of a run's session may be that of another session on the new primary, so no KILL may be sent. */
@Tag("thorough")
class MariaDbFailoverTest {
    @Test
    void a_call_that_waits_after_the_reconnect_ends_without_a_kill_and_its_connection_leaves_the_pool()
            throws Exception {
        assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB);
                HikariDataSource pool = new HikariDataSource();
                Connection admin = DriverManager.getConnection(server.url())) {
            pool.setJdbcUrl(server.url());
            pool.setMaximumPoolSize(1);
            ask(admin, "select get_lock('busy', 0)");

            OutlastingRun run = new OutlastingRun(server.url(), question -> SessionQuestion.Answer.GONE);
            long session = run.execute(() -> {
                try (Connection tied = TermDataSource.of(pool).getConnection()) {
                    long id = ask(tied, "select connection_id()");
                    FutureTask<Long> call = new FutureTask<>(() -> ask(tied, "select get_lock('busy', 600)"));
                    new Thread(call).start();
                    String waiting = "select count(*) from information_schema.processlist where state = 'User lock'";
                    await().atMost(1, MINUTES).until(() -> ask(admin, waiting) == 1);

                    run.reconnect();

                    assertThatThrownBy(() -> call.get(1, MINUTES)).hasMessageContaining("during an outage");
                    return id;
                }
            });
            ask(admin, "select release_lock('busy')");

            try (Connection next = pool.getConnection()) {
                assertThat(ask(next, "select connection_id()")).isNotEqualTo(session);
            }
            String kills =
                    "select variable_value from information_schema.global_status where variable_name = 'COM_KILL'";
            assertThat(ask(admin, kills)).isZero();
        }
    }

    private static long ask(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return row.getLong(1);
        }
    }
}

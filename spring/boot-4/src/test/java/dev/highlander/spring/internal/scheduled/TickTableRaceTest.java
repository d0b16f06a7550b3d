package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Of two instances that created the table of ticks at the same time, one could not start its jobs. */
class TickTableRaceTest {
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();

    @Test
    void both_of_two_instances_that_create_the_table_at_once_can_use_it() throws Exception {
        try (Connection faster = server.connect(database);
                Statement statement = faster.createStatement()) {
            faster.setAutoCommit(false);
            statement.execute("create table highlander_ticks" + TickTable.COLUMNS);
            CompletableFuture<Optional<Instant>> slower = CompletableFuture.supplyAsync(this::begunUntil);
            await().atMost(Duration.ofMinutes(2)).until(this::someoneWaits);

            faster.commit();

            assertThat(slower.join()).isPresent();
        }
    }

    private Optional<Instant> begunUntil() {
        try {
            return new TickTable(() -> server.connect(database), Namespace.DEFAULT, null, Lease.DEFAULT)
                    .begunUntil("job", TicksTest.term(1));
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    private boolean someoneWaits() throws SQLException {
        try (Connection connection = server.connect(database);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select exists (select from pg_stat_activity"
                        + " where wait_event_type = 'Lock' and query like '%create table highlander_ticks%')")) {
            return row.next() && row.getBoolean(1);
        }
    }
}

package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.OutputStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A database that is emptied under a running node gets none of its tables until the application has one again. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class EmptiedDatabaseTest {
    private static final Key KEY = Key.of("backup");

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:h2:mem:emptied;DB_CLOSE_DELAY=-1", "jdbc:hsqldb:mem:emptied"})
    void in_memory(String url) throws Exception {
        check(url);
    }

    @Test
    void on_postgres() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        check(server.url(server.newDatabase()));
    }

    @Test
    void on_mariadb() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB)) {
            check(server.url());
        }
    }

    private static void check(String url) throws Exception {
        Administrator.execute(url, "create table orders (id integer)");
        try (JdbcLocks locks = JdbcLocks.builder()
                .url(url)
                .lease(Lease.of(Duration.ofSeconds(4)))
                .connect()) {
            OutputStore outputs = OutputStore.beside(locks.jobRecords()).orElseThrow();
            awaitWrite(outputs);

            for (String table : tables(url)) {
                Administrator.execute(url, "drop table " + table);
            }

            assertThatThrownBy(() -> outputs.version(KEY)).isInstanceOf(LocksUnavailableException.class);
            assertThatThrownBy(locks.jobRecords()::absence).isInstanceOf(LocksUnavailableException.class);
            Nodes.awaitProblem(locks, "SCHEMA_EMPTIED");
            assertThat(tables(url)).isEmpty();

            Administrator.execute(url, "create table flyway_schema_history (id integer)");
            awaitWrite(outputs);
        }
    }

    private static void awaitWrite(OutputStore outputs) {
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(LocksUnavailableException.class)
                .until(() -> outputs.replace(KEY, outputs.version(KEY), "1-a", new byte[1]));
    }

    private static List<String> tables(String url) throws SQLException {
        List<String> names = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                ResultSet table = connection
                        .getMetaData()
                        .getTables(connection.getCatalog(), connection.getSchema(), "%", new String[] {"TABLE"})) {
            while (table.next()) {
                names.add(table.getString("TABLE_NAME"));
            }
        }
        return names;
    }
}

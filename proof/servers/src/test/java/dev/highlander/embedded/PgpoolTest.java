package dev.highlander.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

@Tag("drills")
@EnabledIf(value = "dev.highlander.embedded.Pgpool#isInstalled", disabledReason = "There is no pgpool on the PATH.")
class PgpoolTest {
    @Test
    void a_lagging_replica_answers_the_reads(@TempDir Path directory) throws SQLException {
        try (PostgresServer primary = PostgresServer.start(18);
                PostgresServer replica =
                        PostgresServer.builder().standbyOf(primary).start();
                Pgpool pgpool = Pgpool.start(List.of(primary, replica), directory, Pgpool.READS_FROM_REPLICA);
                Connection connection = DriverManager.getConnection(pgpool.url("postgres"));
                Statement statement = connection.createStatement()) {
            statement.execute("create table orders (id int)");
            replica.awaitReplayOf(primary);

            replica.pauseReplay();
            statement.execute("insert into orders values (1)");
            assertThat(countOrders(statement)).isZero();

            replica.resumeReplay();
            replica.awaitReplayOf(primary);
            assertThat(countOrders(statement)).isOne();
        }
    }

    private static int countOrders(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("select count(*) from orders")) {
            row.next();
            return row.getInt(1);
        }
    }
}

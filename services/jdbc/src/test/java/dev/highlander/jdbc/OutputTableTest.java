package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.OutputStore;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table of output: who creates it, who may use it, and when its rows expire. The contract covers the output itself. */
@Tag("slow")
final class OutputTableTest {
    private static final Key KEPT = Key.of("kept");
    private static final Key REMOVED = Key.of("removed");
    private static final byte[] CONTENT = {0, 1};

    private final String database = "jdbc:h2:mem:" + UUID.randomUUID();
    private final String administrator = database + ";DB_CLOSE_DELAY=-1";

    private static OutputStore outputs(JobRecords records) {
        return OutputStore.beside(records).orElseThrow();
    }

    private static Optional<byte[]> visit(String url) throws InterruptedException {
        return Visitor.of(url).withJobRecords(records -> outputs(records).read(KEPT));
    }

    @Test
    void only_a_write_of_output_creates_the_table_and_rows_expire_unless_they_are_retained() throws Exception {
        try (JdbcLocks locks = JdbcLocks.connect(Nodes.settled(administrator))) {
            OutputStore outputs = outputs(locks.jobRecords());
            assertThat(locks.jobRecords().absence()).isEmpty();
            outputs.remove(KEPT);
            outputs.retain(List.of());
            assertThat(visit(database)).isEmpty();
            String tables = "select count(*) from information_schema.tables where table_name = 'HIGHLANDER_OUTPUT'";
            assertThat(Administrator.number(administrator, tables)).isZero();

            assertThat(outputs.replace(KEPT, "", "1-a", CONTENT)).isTrue();
            assertThat(outputs.replace(REMOVED, "", "1-b", CONTENT)).isTrue();
            age(29);
            outputs.retain(List.of(KEPT));
            assertThat(outputs.read(REMOVED)).isPresent();
            age(2);
            outputs.retain(List.of());
            assertThat(outputs.read(REMOVED)).isEmpty();
            assertThat(visit(database)).contains(CONTENT);
        }
    }

    private void age(int days) throws SQLException {
        Administrator.execute(
                administrator,
                "update highlander_output set retained_ms = retained_ms - "
                        + Duration.ofDays(days).toMillis());
    }

    @Test
    void the_remedies_work_on_h2() throws Exception {
        JdbcContract.administer(administrator, "h2", "create user " + JdbcContract.USER + " password ''");
        Administrator.execute(
                Nodes.settled(administrator), "grant select, insert on highlander_here to " + JdbcContract.USER);
        followRemedies(administrator, database + ";USER=" + JdbcContract.USER);
    }

    @Test
    @Tag("thorough")
    void the_remedies_work_on_mariadb() throws Exception {
        try (MySqlServer server = MySqlContract.start(Make.MARIADB)) {
            followRemedies(server.url(), server.url().replace("user=root", "user=ordinary&password=ordinary"));
        }
    }

    private static void followRemedies(String administrator, String ordinary) throws Exception {
        Administrator.execute(
                administrator,
                "revoke select, insert, update, delete on highlander_output from " + JdbcContract.USER,
                "drop table highlander_output");
        try (JdbcLocks locks = JdbcLocks.connect(ordinary)) {
            OutputStore outputs = outputs(locks.jobRecords());
            follow(administrator, () -> outputs.version(KEPT));
            assertThat(outputs.replace(KEPT, "", "1-a", CONTENT)).isTrue();
            assertThat(locks.jobRecords().absence()).isEmpty();
        }
        Administrator.execute(administrator, "revoke select on highlander_output from " + JdbcContract.USER);
        follow(administrator, () -> visit(ordinary));
        assertThat(visit(ordinary)).contains(CONTENT);
    }

    private static void follow(String administrator, ThrowingCallable denied) throws SQLException {
        String message = assertThatExceptionOfType(LocksUnavailableException.class)
                .isThrownBy(denied)
                .withMessageContaining("OUTPUT_DENIED")
                .actual()
                .getMessage();
        Administrator.execute(
                administrator,
                message.replaceFirst("(?s).*Execute \"(.*)\"\\..*", "$1").split("; ", -1));
    }
}

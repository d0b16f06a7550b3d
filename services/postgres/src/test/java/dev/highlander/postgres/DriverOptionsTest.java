package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.session.Connector;
import dev.highlander.postgres.internal.session.Query;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The limits of a statement hold with each option of the driver that changes how statements are sent or committed. */
@Tag("thorough")
final class DriverOptionsTest {
    static final List<String> OPTIONS = List.of(
            "stringtype=unspecified",
            "preferQueryMode=simple",
            "preferQueryMode=extendedForPrepared",
            "preferQueryMode=extendedCacheEverything",
            "prepareThreshold=-1",
            "prepareThreshold=0",
            "preparedStatementCacheQueries=0",
            "binaryTransfer=false",
            "autosave=always&cleanupSavepoints=true",
            "defaultRowFetchSize=1&adaptiveFetch=true&maxResultBuffer=1M",
            "reWriteBatchedInserts=true",
            "queryTimeout=600");

    /** By default, the driver sends a statement in another way after its fifth use. */
    private static final int USES = 7;

    private static final String LIMITS = "concat_ws(' ', current_setting('lock_timeout') <> '0',"
            + " current_setting('row_security'), current_setting('synchronous_commit'))";

    private static OwnDatabase database;

    @BeforeAll
    static void open() throws SQLException {
        database = new OwnDatabase();
        database.execute(String.join(";", PostgresLedger.jobRecords("public", List.of()))
                + "; alter table highlander_jobs add limits text default " + LIMITS
                + "; alter database " + database.name + " set synchronous_commit = local");
    }

    @AfterAll
    static void close() throws SQLException {
        database.close();
    }

    @ParameterizedTest
    @FieldSource("OPTIONS")
    void on_both_connections_that_a_node_opens(String option) throws Exception {
        checkNode(PostgresLocks.builder().url(url(option)));
    }

    @ParameterizedTest
    @FieldSource("OPTIONS")
    void on_both_connections_that_a_node_is_given(String option) throws Exception {
        checkNode(PostgresLocks.builder().connections(() -> ofApplication(option)));
    }

    @ParameterizedTest
    @FieldSource("OPTIONS")
    void on_the_connection_of_a_visitor(String option) {
        String sql = Query.durable(100, "select " + LIMITS + " where ? <> ''");
        boolean commits = new Visits(Connector.of(() -> ofApplication(option)), "visitor").ask(link -> {
            for (int use = 0; use < USES; use++) {
                assertThat(Query.texts(link.connection(), sql, "text")).containsExactly("t off on");
            }
            return link.connection().getAutoCommit();
        });

        assertThat(commits).isTrue();
    }

    private static void checkNode(PostgresLocks.Builder builder) throws Exception {
        try (PostgresLocks locks =
                builder.lease(Lease.of(Duration.ofSeconds(20))).connect()) {
            Nodes.awaitReady(locks);
            ReservationShelf shelf = ReservationShelf.of(locks).orElseThrow();
            List<String> ids = List.of(UUID.randomUUID().toString());
            JobRecords records = locks.jobRecords();
            for (int use = 0; use < USES; use++) {
                String id = UUID.randomUUID().toString();
                assertThat(shelf.read(ids)).isEmpty();
                assertThat(records.replace(id, "", "one")).isTrue();
                assertThat(database.ask("select limits from highlander_jobs where id = '" + id + "'"))
                        .containsExactly("t off on");
            }
            try (Connection other = database.connect()) {
                other.setAutoCommit(false);
                Query.update(other, "lock table highlander_jobs");
                assertThatThrownBy(() -> shelf.read(ids)).hasMessageContaining("[LEDGER_LOCKED]");
            }
        }
    }

    private static Connection ofApplication(String option) throws SQLException {
        Connection connection = DriverManager.getConnection(url(option));
        connection.setAutoCommit(false);
        return connection;
    }

    private static String url(String option) {
        return database.nodes.server.url(database.name) + "&" + option;
    }
}

package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A proxy may send any read to a replica. Here the reads of a node get a connection to a real one. */
@Tag("thorough")
final class PostgresReplicaTest {
    private static final TableLocation LOCATION = new TableLocation(Dialect.POSTGRES, "", "-");
    private static final List<String> IDS = List.of("id");
    private static final Request RESERVATIONS = new Request.ReadReservations(1, IDS);

    private static PostgresServer primary;
    private static PostgresServer replica;

    private final String database = primary.newDatabase();
    private Connection toPrimary;
    private Connection toReplica;

    @BeforeAll
    static void start() {
        primary = PostgresServer.builder().setting("autovacuum", "off").start();
        replica = PostgresServer.builder().standbyOf(primary).start();
    }

    @AfterAll
    static void stop() {
        if (replica != null) {
            replica.close();
            primary.close();
        }
    }

    @BeforeEach
    void createTables() throws Exception {
        toPrimary = primary.connect(database);
        TablesTest.open(toPrimary).execute(new Request.ReadServer());
        replica.awaitReplayOf(primary);
        toReplica = replica.connect(database);
    }

    @AfterEach
    void close() throws SQLException {
        toPrimary.close();
        toReplica.close();
    }

    @Test
    void a_node_refuses_the_answers_of_a_replica_even_if_they_have_no_rows() throws Exception {
        Tables tables = TablesTest.open(toReplica);
        JobTable jobs = new JobTable(toReplica, LOCATION, Namespace.DEFAULT);

        assertRefused(() -> tables.execute(RESERVATIONS));
        assertRefused(() -> tables.execute(new Request.ReadUnmarked(1)));
        assertRefused(() -> tables.execute(new Request.ReadBusySessions(1)));
        assertRefused(() -> tables.execute(new Request.ReadOwn("life", "-")));
        assertRefused(() -> tables.execute(new Request.CountJobs(1)));
        assertRefused(() -> jobs.read(IDS));
        assertRefused(() -> jobs.reread(Map.of("id", "known")));
        assertRefused(jobs::readAll);
        assertRefused(jobs::readKeyRecords);
        assertRefused(() -> jobs.replace("id", "", ""));
    }

    @Test
    void only_the_primary_can_show_that_the_table_of_jobs_is_missing() throws Exception {
        try (Statement statement = toPrimary.createStatement()) {
            statement.execute("drop table highlander_job");
        }
        replica.awaitReplayOf(primary);

        assertThat(TablesTest.open(toPrimary).execute(RESERVATIONS)).isEqualTo(new Reply.Reservations(Map.of()));
        assertRefused(() -> TablesTest.open(toReplica).execute(RESERVATIONS));
        assertRefused(() -> new JobTable(toReplica, LOCATION, Namespace.DEFAULT).absence(false));
    }

    @Test
    void a_command_that_only_shows_may_use_a_replica() throws Exception {
        new JobTable(toPrimary, LOCATION, Namespace.DEFAULT).replace("id", "", "one");
        replica.awaitReplayOf(primary);
        var directory = new TableDirectory(new UrlConnector(replica.url(database), new Properties()), null, false);

        Map<String, String> shown = directory.withJobTable(Namespace.DEFAULT, jobs -> {
            try {
                return jobs.readAll();
            } catch (SQLException | RefusedException e) {
                throw new AssertionError(e);
            }
        });

        assertThat(shown).isEqualTo(Map.of("id", "one"));
    }

    /** A read with a transaction number could wait for a synchronous standby. */
    @Test
    void the_check_uses_up_no_transaction_number_on_the_primary() throws Exception {
        Sql next = Sql.of("select txid_snapshot_xmax(txid_current_snapshot())");
        Statements statements = Statements.at(toPrimary, LOCATION);
        List<Long> before = statements.query(next, row -> row.getLong(1));

        assertThat(new JobTable(toPrimary, LOCATION, Namespace.DEFAULT).read(IDS))
                .isEmpty();

        assertThat(statements.query(next, row -> row.getLong(1))).isEqualTo(before);
    }

    private static void assertRefused(ThrowingCallable read) {
        assertThatThrownBy(read)
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(Problems.of(e, "here").code()).isEqualTo("READ_ONLY"));
    }
}

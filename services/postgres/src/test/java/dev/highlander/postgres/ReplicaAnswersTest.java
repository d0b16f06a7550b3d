package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.shared.ConditionalReads;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.postgres.internal.job.PostgresJobRecords;
import dev.highlander.postgres.internal.session.SideTables;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A proxy ignores the comment that Pgpool-II obeys, and sends some reads to a real replica that lags behind. */
@Tag("thorough")
final class ReplicaAnswersTest {
    private static final String ID = UUID.randomUUID().toString();
    private static final List<String> IDS = List.of(ID);
    private static final Pattern NOTHING = Pattern.compile("^$");
    private static final Pattern READS_OF_RECORDS = Pattern.compile("select id::text");

    private static PostgresServer primary;
    private static PostgresServer replica;

    private final String database = primary.newDatabase();
    private final Nodes nodes = new Nodes(primary);
    private volatile Pattern toReplica = NOTHING;

    @BeforeAll
    static void start() {
        primary = PostgresServer.start(18);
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
    void awaitDatabase() {
        replica.awaitReplayOf(primary);
    }

    @AfterEach
    void close() {
        nodes.close();
        replica.resumeReplay();
    }

    @Test
    void a_reservation_does_not_look_free_on_a_replica() throws Exception {
        createTable("public");
        replica.pauseReplay();
        ReservationShelf shelf = ReservationShelf.of(open()).orElseThrow();
        assertThat(shelf.replace(ID, "", "reserved")).isTrue();

        toReplica = READS_OF_RECORDS;
        assertRefused(() -> shelf.read(IDS));

        toReplica = NOTHING;
        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "reserved"));
    }

    @Test
    void the_catalog_of_a_replica_does_not_show_that_tables_nodes_or_statements_are_absent() throws Exception {
        ReservationShelf shelf = ReservationShelf.of(open()).orElseThrow();

        toReplica = Pattern.compile("lock_timeout|pg_stat_replication");

        assertRefused(() -> shelf.read(IDS));
        assertRefused(shelf::unmarkedNodes);
        assertRefused(shelf::busySessions);
    }

    @Test
    void a_jobs_record_does_not_look_older_on_a_replica() throws Exception {
        createTable("public");
        replica.pauseReplay();
        JobRecords records = open().jobRecords();
        assertThat(records.replace(ID, "", "begun")).isTrue();

        toReplica = READS_OF_RECORDS;
        assertRefused(() -> records.read(IDS));
        assertRefused(records::readAll);
        assertRefused(() -> ((ConditionalReads) records).reread(Map.of(ID, "begun")));
        assertRefused(() -> records.replace(ID, "", ""));

        toReplica = NOTHING;
        assertThat(records.read(IDS)).isEqualTo(Map.of(ID, "begun"));
    }

    /** Of several tables, a node uses the one that has rows of its namespace. */
    @Test
    void a_replica_does_not_choose_the_table() throws Exception {
        createTable("older");
        createTable("newer");
        JobRecords records = open().jobRecords();

        toReplica = Pattern.compile("select '' from");

        assertRefused(() -> records.read(IDS));
    }

    @Test
    void a_command_that_only_shows_may_use_a_replica() throws Exception {
        createTable("older");
        createTable("newer");
        assertThat(open().jobRecords().replace(ID, "", "begun")).isTrue();
        replica.awaitReplayOf(primary);

        Visits visits = Visits.to(DatabaseUrl.parse(replica.url(database)), "status");
        try (PostgresJobRecords shown = new PostgresJobRecords(visits.connector(), nodes.namespace)) {
            assertThat(shown.readAll()).isEqualTo(Map.of(ID, "begun"));
        }
    }

    private void createTable(String schema) throws SQLException {
        try (Connection admin = primary.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute("create schema if not exists " + schema + ";"
                    + String.join(";", SideTables.JOBS.statements(schema, List.of())));
        }
        replica.awaitReplayOf(primary);
    }

    private PostgresLocks open() throws Exception {
        PostgresLocks locks = nodes.open(PostgresLocks.builder()
                .connections(this::connectThroughProxy)
                .namespace(nodes.namespace)
                .lease(Lease.of(Duration.ofMinutes(20)))
                .jobRecords());
        Nodes.awaitReady(locks);
        return locks;
    }

    private Connection connectThroughProxy() throws SQLException {
        Connection writer = primary.connect(database);
        Connection reader = replica.connect(database);
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                    boolean isBalanced = method.getName().equals("prepareStatement")
                            && toReplica.matcher((String) arguments[0]).find();
                    try {
                        return method.invoke(isBalanced ? reader : writer, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static void assertRefused(ThrowingCallable read) {
        assertThatThrownBy(read).isInstanceOf(LocksUnavailableException.class).hasMessageContaining("[IN_RECOVERY]");
    }
}

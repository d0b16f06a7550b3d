package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.LocksUnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The second connection of a node, which serves the records of jobs. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class JobConnectionTest {
    private static final String ID = UUID.randomUUID().toString();
    private static final String OURS =
            " from pg_stat_activity where datname = current_database() and application_name like 'highlander-jobs%'";

    private OwnDatabase database;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
        database.openLedger();
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    @Test
    void one_connection_lasts_from_the_first_call_until_the_locks_are_closed() throws Exception {
        PostgresLocks locks = database.nodes.open(database.builder("a"));
        JobRecords records = locks.jobRecords();
        Nodes.awaitReady(locks);
        assertThat(backends()).isEmpty();

        records.replace(ID, "", "one");
        List<String> first = backends();
        records.readAll();
        assertThat(backends()).hasSize(1).isEqualTo(first);

        locks.close();
        await().atMost(Nodes.TIMEOUT).until(() -> backends().isEmpty());
        assertThatThrownBy(records::readAll).hasMessageContaining("closed");
    }

    @Test
    void a_connection_that_died_while_idle_fails_no_call() throws Exception {
        JobRecords records = ready(database.builder("a"));
        records.replace(ID, "", "one");

        database.ask("select pg_terminate_backend(pid, 60000)" + OURS);
        assertThat(records.replace(ID, "one", "two")).isTrue();

        database.ask("select pg_terminate_backend(pid, 60000)" + OURS);
        assertThat(records.read(List.of(ID))).isEqualTo(Map.of(ID, "two"));
    }

    @Test
    void a_locked_table_ends_the_wait_and_is_named() throws Exception {
        JobRecords records = ready(database.builder("a"));
        try (Connection other = database.connect();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("lock table highlander_jobs");

            assertThatThrownBy(() -> records.replace(ID, "", "one"))
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageContaining("is locked by process");
            other.rollback();
        }
        assertThat(records.replace(ID, "", "one")).isTrue();
    }

    @Test
    void the_applications_pool_may_be_exhausted_and_in_another_schema() throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database.nodes.server.url(database.name));
            pool.setMaximumPoolSize(1);
            try (Connection only = pool.getConnection()) {
                only.setSchema("tenant");
                JobRecords records = ready(PostgresLocks.builder()
                        .dataSource(pool)
                        .namespace(database.nodes.namespace)
                        .lease(Nodes.LEASE)
                        .ledger());

                assertThat(records.replace(ID, "", "one")).isTrue();
            }
        }
    }

    @Test
    void an_interrupted_caller_leaves_the_connection_alone() throws Exception {
        JobRecords records = ready(database.builder("a"));
        records.readAll();
        List<String> first = backends();

        Thread.currentThread().interrupt();
        try {
            records.readAll();
        } catch (LocksUnavailableException e) {
            assertThat(e).hasMessageContaining("interrupted");
        }

        assertThat(Thread.interrupted()).isTrue();
        records.readAll();
        assertThat(backends()).isEqualTo(first);
    }

    @Test
    void a_write_whose_reply_is_lost_is_not_reported_as_refused() throws Exception {
        try (SilentProxy proxy = new SilentProxy(database.nodes.server.port())) {
            JobRecords records = ready(behind(proxy));
            records.replace(ID, "", "one");

            proxy.halve("UPDATE 1");

            assertThatThrownBy(() -> records.replace(ID, "one", "two")).hasMessageContaining("it is unknown whether");
            assertThat(records.readAll()).isEqualTo(Map.of(ID, "two"));
        }
    }

    @Test
    void a_silent_server_ends_the_wait() throws Exception {
        try (SilentProxy proxy = new SilentProxy(database.nodes.server.port())) {
            JobRecords records = ready(behind(proxy));
            records.readAll();

            proxy.fallSilent();

            assertThatThrownBy(records::readAll)
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageContaining("can't be reached");
        }
    }

    private PostgresLocks.Builder behind(SilentProxy proxy) {
        return database.builder("a")
                .url("postgres://" + database.role + ":x@127.0.0.1:" + proxy.port() + "/" + database.name
                        + "?sslmode=disable");
    }

    private JobRecords ready(PostgresLocks.Builder builder) throws Exception {
        PostgresLocks locks = database.nodes.open(builder);
        Nodes.awaitReady(locks);
        return locks.jobRecords();
    }

    private List<String> backends() throws SQLException {
        return database.ask("select pid" + OURS);
    }
}

package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.internal.shared.FormerTicks;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.postgres.internal.session.SideTables;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table {@code highlander_ticks}, which nodes only read. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class FormerTicksTest {
    private static final Key KEY = Key.of("report");
    private static final String DAILY = "0 30 2 * * * Europe/Berlin";

    private final Instant earlier =
            Instant.now().truncatedTo(ChronoUnit.SECONDS).minusSeconds(600);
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

    @ParameterizedTest
    @CsvSource({
        "daily, daily() 0 30 2 * * *",
        "daily, daily() 0 30 2 * * * ${zone}",
        "daily-2, daily() 0 30 2 * * * Europe/Berlin",
        "daily-run, daily() 0 30 2 * * *",
        "org.example.Reports.daily, daily() 0 30 2 * * *"
    })
    void a_job_finds_the_row_of_its_method(String job, String schedule) throws SQLException {
        store("public", schedule);

        assertThat(node().begunUntil(KEY, job, DAILY, 4)).contains(earlier);
    }

    @Test
    void the_row_of_an_earlier_term_or_of_another_key_method_or_expression_proves_nothing() throws SQLException {
        store("public");
        FormerTicks ticks = node();

        assertThat(ticks.begunUntil(KEY, "daily", DAILY, 5)).isEmpty();
        assertThat(ticks.begunUntil(Key.of("mail"), "daily", DAILY, 4)).isEmpty();
        assertThat(ticks.begunUntil(KEY, "dail", DAILY, 4)).isEmpty();
        assertThat(ticks.begunUntil(KEY, "daily", "0 30 3 * * * Europe/Berlin", 4))
                .isEmpty();
    }

    @Test
    void a_table_off_the_search_path_is_found_unless_a_stranger_owns_it() throws SQLException {
        create("of_the_pool");
        store("of_the_pool");
        FormerTicks ticks = node();
        assertThat(ticks.begunUntil(KEY, "daily", DAILY, 4)).contains(earlier);

        database.execute("create role other_%s; alter table of_the_pool.highlander_ticks owner to other_%s"
                .formatted(database.name, database.name));
        assertThat(ticks.begunUntil(KEY, "daily", DAILY, 4)).isEmpty();
    }

    @Test
    void the_right_to_select_is_enough_and_a_forbidden_or_missing_table_stops_no_job() throws SQLException {
        store("public");
        database.execute("revoke insert, update, delete on highlander_ticks from " + database.role);
        FormerTicks ticks = node();
        assertThat(ticks.begunUntil(KEY, "daily", DAILY, 4)).contains(earlier);

        database.execute("revoke all on highlander_ticks from " + database.role);
        assertThat(ticks.begunUntil(KEY, "daily", DAILY, 4)).isEmpty();

        database.execute("drop table highlander_ticks");
        assertThat(ticks.begunUntil(KEY, "daily", DAILY, 4)).isEmpty();
    }

    @Test
    void a_locked_table_is_not_taken_for_an_empty_one_and_leaves_no_statement_on_the_server() throws SQLException {
        FormerTicks ticks = node();
        try (Connection other = database.connect();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("lock table highlander_ticks");

            assertThatThrownBy(() -> ticks.begunUntil(KEY, "daily", DAILY, 4))
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageContaining("is locked by");
            assertThat(database.ask("select pid from pg_stat_activity where datname = current_database()"
                            + " and wait_event_type = 'Lock'"))
                    .isEmpty();
        }
    }

    @Test
    void a_node_without_a_ledger_has_no_former_ticks() throws SQLException {
        store("public");
        JobRecords records = database.nodes
                .open(database.nodes.builder("a").url(database.url()).jobRecords())
                .jobRecords();

        assertThat(((FormerTicks) records).begunUntil(KEY, "daily", DAILY, 4)).isEmpty();
    }

    private FormerTicks node() {
        return (FormerTicks) database.nodes.open(database.builder("a")).jobRecords();
    }

    private void create(String schema) throws SQLException {
        database.execute("create schema if not exists " + schema);
        database.execute(String.join(";", SideTables.TICKS.statements(schema, List.of(database.role))));
    }

    private void store(String schema) throws SQLException {
        store(schema, "daily() 0 30 2 * * *");
    }

    private void store(String schema, String schedule) throws SQLException {
        database.execute("insert into %s.highlander_ticks values ('%s', 'report', '%s', '%s', 4, 'a')"
                .formatted(schema, database.nodes.namespace.name(), schedule, earlier));
    }
}

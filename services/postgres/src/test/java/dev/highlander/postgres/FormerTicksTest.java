package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

/** The table {@code highlander_ticks}, which new nodes share with nodes of 0.2.0. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
@SuppressWarnings("deprecation") // tests methods that are deprecated for applications
final class FormerTicksTest {
    private static final Key KEY = Key.of("report");
    private static final String DAILY = "Reports.daily 0 30 2 * * *";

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

    @Test
    void a_new_schedule_has_missed_nothing() {
        assertThat(node().enterFormerTicks(KEY, DAILY, 5).orElseThrow()).isAfter(earlier);
    }

    @Test
    void a_tick_begins_once_and_the_row_has_the_tick_itself() throws SQLException {
        oldNodeBegan("public", earlier);
        JobRecords records = node();

        assertThat(records.enterFormerTicks(KEY, DAILY, 5)).contains(earlier);
        assertThat(records.beginFormerTick(KEY, DAILY, 5, earlier)).isFalse();
        assertThat(records.beginFormerTick(KEY, DAILY, 5, earlier.plusSeconds(1)))
                .isTrue();
        assertThat(records.beginFormerTick(KEY, DAILY, 5, earlier.plusSeconds(1)))
                .isFalse();
        assertThat(records.enterFormerTicks(KEY, DAILY, 6)).contains(earlier.plusSeconds(1));
    }

    @Test
    void an_earlier_term_can_neither_enter_nor_begin() throws SQLException {
        oldNodeBegan("public", earlier);
        JobRecords records = node();

        assertThat(records.beginFormerTick(KEY, DAILY, 3, earlier.plusSeconds(1)))
                .isFalse();
        assertThatThrownBy(() -> records.enterFormerTicks(KEY, DAILY, 3)).hasMessageContaining("is over");
    }

    @Test
    void a_tick_of_a_clock_that_was_far_ahead_stops_nothing() throws SQLException {
        oldNodeBegan("public", earlier.plus(400, ChronoUnit.DAYS));

        assertThat(node().beginFormerTick(KEY, DAILY, 5, earlier)).isTrue();
    }

    @Test
    void the_table_on_the_search_path_comes_before_the_one_beside_the_ledger() throws SQLException {
        create(database.role);

        node().enterFormerTicks(KEY, DAILY, 5);

        assertThat(database.ask("select token from " + database.role + ".highlander_ticks"))
                .containsExactly("5");
    }

    @Test
    void a_named_schema_comes_before_the_search_path() throws SQLException {
        create(database.role);

        database.nodes.open(database.builder("a").ledger("public")).jobRecords().enterFormerTicks(KEY, DAILY, 5);

        assertThat(database.ask("select token from public.highlander_ticks")).containsExactly("5");
    }

    @Test
    void the_table_in_the_schema_of_an_old_nodes_pool_is_found_by_its_rows() throws SQLException {
        create("of_the_pool");
        oldNodeBegan("of_the_pool", earlier);

        assertThat(node().enterFormerTicks(KEY, DAILY, 5)).contains(earlier);
    }

    @Test
    void a_strangers_table_off_the_search_path_is_left_alone() throws SQLException {
        create("elsewhere");
        oldNodeBegan("elsewhere", earlier);
        database.execute("create role other_%s; alter table elsewhere.highlander_ticks owner to other_%s"
                .formatted(database.name, database.name));

        assertThat(node().enterFormerTicks(KEY, DAILY, 5).orElseThrow()).isAfter(earlier);
    }

    @Test
    void a_table_that_no_old_node_has_used_may_be_missing_or_forbidden() throws SQLException {
        database.execute("revoke all on highlander_ticks from " + database.role);
        JobRecords records = node();
        assertThat(records.enterFormerTicks(KEY, DAILY, 5)).isEmpty();

        database.execute("drop table highlander_ticks");
        assertThat(records.beginFormerTick(KEY, DAILY, 5, earlier)).isTrue();

        create("public");
        oldNodeBegan("public", earlier);
        assertThat(records.beginFormerTick(KEY, DAILY, 5, earlier)).isFalse();
    }

    @Test
    void hidden_ticks_are_not_taken_for_none() throws SQLException {
        oldNodeBegan("public", earlier);
        JobRecords records = node();
        records.enterFormerTicks(KEY, DAILY, 5);

        database.execute("alter table highlander_ticks enable row level security");
        assertThatThrownBy(() -> records.beginFormerTick(KEY, DAILY, 5, Instant.now()))
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("disable row level security");

        database.execute("alter table highlander_ticks disable row level security");
        database.execute("revoke all on highlander_ticks from " + database.role);
        assertThatThrownBy(() -> records.enterFormerTicks(KEY, DAILY, 6)).hasMessageContaining("grant select, insert");
    }

    @Test
    void a_wait_for_a_locked_row_leaves_no_statement_on_the_server() throws SQLException {
        oldNodeBegan("public", earlier);
        JobRecords records = node();
        try (Connection other = database.connect();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("select from highlander_ticks for update");

            assertThatThrownBy(() -> records.enterFormerTicks(KEY, DAILY, 5)).hasMessageContaining("is locked by");
            assertThat(database.ask("select pid from pg_stat_activity where datname = current_database()"
                            + " and wait_event_type = 'Lock'"))
                    .isEmpty();
        }
    }

    @Test
    void a_node_without_a_ledger_has_no_former_ticks() {
        JobRecords records = database.nodes
                .open(database.nodes.builder("a").url(database.url()).jobRecords())
                .jobRecords();

        assertThat(records.enterFormerTicks(KEY, DAILY, 5)).isEmpty();
    }

    private JobRecords node() {
        return database.nodes.open(database.builder("a")).jobRecords();
    }

    private void create(String schema) throws SQLException {
        database.execute("create schema if not exists " + schema);
        database.execute(String.join(";", SideTables.TICKS.statements(schema, List.of(database.role))));
    }

    private void oldNodeBegan(String schema, Instant tick) throws SQLException {
        database.execute("insert into %s.highlander_ticks values ('%s', 'report', '%s', '%s', 4, 'old')"
                .formatted(schema, database.nodes.namespace.name(), DAILY, tick));
    }
}

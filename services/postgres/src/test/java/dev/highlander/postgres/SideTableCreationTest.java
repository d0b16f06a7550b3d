package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Key;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The tables beside the ledger are created with it, because a table that appears later, as at the first end of a command, stops the
 * application's logical replication.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class SideTableCreationTest {
    private static final String OF_TABLES = " from pg_class where relname like 'highlander%' and relkind = 'r'";

    private OwnDatabase database;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    private void createLedgerAlone(String... roles) throws SQLException {
        database.execute(String.join(
                ";", PostgresLedger.schema(database.nodes.namespace, "public", Nodes.LEASE, List.of(roles))));
    }

    private void assertAllTables() throws SQLException {
        assertThat(database.ask("select relname" + OF_TABLES))
                .containsExactlyInAnyOrder(
                        database.ledger, "highlander_runs", "highlander_notes", "highlander_ticks", "highlander_jobs");
    }

    private void assertAlike() throws SQLException {
        assertAllTables();
        assertThat(database.ask("select distinct relowner::regrole || ' ' || array(select a::text"
                        + " from unnest(coalesce(relacl, acldefault('r', relowner))) a order by 1)::text" + OF_TABLES))
                .hasSize(1);
    }

    @Test
    void the_first_node_creates_all_tables() throws Exception {
        database.execute("grant create on schema public to " + database.role);

        Nodes.awaitReady(database.nodes.open(database.builder("a")));

        assertAlike();
    }

    @Test
    void a_ledger_without_side_tables_passes_its_owner_and_grants_on() throws Exception {
        createLedgerAlone("pg_monitor");
        database.execute("grant select on " + database.ledger + " to public");
        database.execute("alter table " + database.ledger + " owner to " + database.role);

        Nodes.awaitReady(database.nodes.open(database.nodes
                .builder("a")
                .url(database.nodes.server.url(database.name))
                .ledger()));

        assertAlike();
    }

    @Test
    void a_visitor_that_comes_before_any_new_node_creates_them_together() throws Exception {
        createLedgerAlone(database.role);
        database.execute("grant create on schema public to " + database.role);

        assertThat(keepNote()).isTrue();

        assertAllTables();
    }

    @Test
    void a_node_that_may_not_create_them_works_with_the_ledger_alone() throws Exception {
        createLedgerAlone(database.role);

        Nodes.awaitReady(database.nodes.open(database.builder("a")));

        assertThat(keepNote()).isFalse();
        assertThatThrownBy(() -> new PostgresRuns(database.url(), database.nodes.namespace)
                        .lastSuccess(Key.of("report"), Duration.ofHours(1)))
                .hasMessageContaining("RUNS_MISSING");
    }

    @Test
    void a_table_of_ticks_that_is_in_use_is_not_hidden() throws Exception {
        database.execute("create table public.highlander_ticks (); create schema authorization " + database.role);

        Nodes.awaitReady(database.nodes.open(database.builder("a")));

        assertAllTables();
    }

    @Test
    void the_statements_for_an_administrator_create_all_tables() throws Exception {
        database.openLedger();

        assertAlike();
    }

    private boolean keepNote() {
        return new PostgresNotes(database.url(), database.nodes.namespace)
                .keep(UUID.randomUUID().toString(), "text")
                .toCompletableFuture()
                .join();
    }
}

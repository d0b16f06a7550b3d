package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Notes;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class PostgresNotesTest {
    private static final String ID = UUID.randomUUID().toString();

    private OwnDatabase database;
    private PostgresNotes visitor;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
        visitor = new PostgresNotes(database.url(), database.nodes.namespace);
    }

    @AfterEach
    void close() throws SQLException {
        if (database != null) { // null if the test was skipped
            database.close();
        }
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void a_visit_replaces_only_the_expected_note_and_needs_one_connection() throws Exception {
        database.openLedger();
        database.execute("alter role " + database.role + " connection limit 1");

        PostgresMessages.exchange(
                Visits.to(database.url(), "test"), database.nodes.namespace, (nodes, stored, timeout) -> {
                    Notes notes = stored.orElseThrow();
                    assertThat(get(notes.replace(ID, "one", "two"))).isFalse();
                    assertThat(get(notes.replace(ID, "", ""))).isTrue();
                    assertThat(get(notes.replace(ID, "", "one"))).isTrue();
                    assertThat(get(notes.replace(ID, "", "two"))).isFalse();
                    assertThat(get(notes.replace(ID, "", ""))).isFalse();
                    assertThat(get(notes.replace(ID, "one", "two"))).isTrue();
                    assertThat(get(notes.replace(ID, "one", ""))).isFalse();
                    assertThat(get(notes.load())).contains(Map.of(ID, "two"));
                    assertThat(get(notes.replace(ID, "two", ""))).isTrue();
                    assertThat(get(notes.load())).contains(Map.of());
                    return true;
                });
    }

    @Test
    void one_of_several_writers_wins_at_the_strictest_isolation_level() throws Exception {
        database.openLedger();
        database.execute("alter role " + database.role + " set default_transaction_isolation = serializable");

        for (String expected : List.of("", "after ")) {
            List<CompletableFuture<Boolean>> writers = IntStream.range(0, 4)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> get(visitor.replace(ID, expected, "after " + expected)),
                            work -> new Thread(work).start()))
                    .toList();

            assertThat(writers.stream().filter(CompletableFuture::join)).hasSize(1);
        }
    }

    @Test
    void without_a_ledger_nothing_can_be_stored() {
        assertThat(get(visitor.load())).isEmpty();
        assertThatThrownBy(() -> get(visitor.replace(ID, "", "one"))).hasMessageContaining("NO_LEDGER");
    }

    @Test
    void a_node_notices_the_table_that_an_administrator_creates_with_the_first_note() throws Exception {
        database.openLedger();
        database.execute("drop table highlander_notes");
        PostgresLocks locks = database.nodes.open(database.builder("a"));
        Notes node = locks.notes().orElseThrow();
        List<Map<String, String>> read = new CopyOnWriteArrayList<>();
        node.listen(read::add);
        Nodes.awaitReady(locks);
        assertThat(get(node.load())).isEmpty();
        assertThat(get(visitor.load())).isEmpty();
        assertThatThrownBy(() -> get(node.replace(ID, "", "one")))
                .hasCauseInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("--grant-to " + database.role);

        Notes administrator = new PostgresNotes(
                DatabaseUrl.parse(database.nodes.server.url(database.name)), database.nodes.namespace);
        assertThat(get(administrator.load())).contains(Map.of());
        assertThat(get(administrator.replace(ID, "", "one"))).isTrue();

        assertThat(get(node.load())).contains(Map.of(ID, "one"));
        assertThat(read).contains(Map.of(ID, "one"));
        assertThat(get(node.replace(ID, "one", "two"))).isTrue();
    }

    @Test
    void a_node_without_a_session_says_why_it_cannot_read() throws Exception {
        PostgresLocks locks = database.nodes.open(database.builder("a"));
        var _ = Nodes.awaitRefusal(locks);

        assertThatThrownBy(() -> get(locks.notes().orElseThrow().load()))
                .hasCauseInstanceOf(LocksUnavailableException.class)
                .hasMessageContainingAll("Not connected", "LEDGER_MISSING");
    }
}

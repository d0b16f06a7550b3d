package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.session.Query;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A client that is cut off or gives up leaves nothing on the server, and does not blame the nodes. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class CutOffClientsTest {
    private OwnDatabase database;
    private Namespace namespace;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
        namespace = database.nodes.namespace;
    }

    @AfterEach
    void close() throws SQLException {
        if (database != null) { // null if the test was skipped
            database.close();
        }
    }

    private List<String> sessions(String where) throws SQLException {
        return database.ask("select query from pg_stat_activity where usename = '" + database.role + "' and " + where);
    }

    private DatabaseUrl through(SilentProxy proxy) {
        return DatabaseUrl.parse("postgres://" + database.role + ":x@127.0.0.1:" + proxy.port() + "/" + database.name);
    }

    @Test
    @Tag("thorough")
    void a_node_that_is_cut_off_while_it_creates_the_ledger_holds_up_nobody() throws Exception {
        database.execute("grant create on schema public to " + database.role);
        try (SilentProxy proxy = new SilentProxy(database.nodes.server.port())) {
            proxy.halve("CREATE INDEX");
            database.nodes.open(database.builder("cut").url(through(proxy)));
            assertThat(proxy.awaitHalf()).isTrue();
            proxy.fallSilent();

            assertThat(sessions("state = 'idle in transaction'")).isEmpty();
            Nodes.awaitReady(database.nodes.open(database.builder("next")));
        }
    }

    @Test
    @Tag("thorough")
    void visitors_that_give_up_on_a_locked_table_leave_no_request() throws Exception {
        database.openLedger();
        DatabaseUrl url = database.url();
        PostgresRuns runs = new PostgresRuns(url, namespace);
        PostgresNotes notes = new PostgresNotes(url, namespace);
        try (Connection somebody = database.connect()) {
            somebody.setAutoCommit(false);
            Query.update(somebody, "lock table highlander_runs, highlander_notes, " + database.ledger);

            List<CompletableFuture<Void>> visits = Stream.<Runnable>of(
                            () -> PostgresLedger.history(url, namespace, Optional.empty(), 1),
                            () -> runs.lastSuccess(Key.of("a"), Duration.ofHours(1)),
                            () -> runs.add(Key.of("a"), 1, "a", null, Duration.ZERO, OptionalInt.empty(), true),
                            () -> runs.ofTerms(List.of(1L)),
                            notes::read,
                            () -> notes.keep(UUID.randomUUID().toString(), "text"))
                    .map(visit -> CompletableFuture.runAsync(visit, work -> new Thread(work).start()))
                    .toList();

            visits.forEach(visit ->
                    assertThatThrownBy(visit::join).hasMessageContainingAll("is locked by process", "LEDGER_LOCKED"));
            assertThat(sessions("wait_event_type = 'Lock'")).isEmpty();
        }
    }

    @Test
    @Tag("thorough")
    void the_server_ends_the_session_of_a_visitor_that_is_cut_off_and_keeps_one_that_waits() throws Exception {
        CountDownLatch heard = new CountDownLatch(1);
        PostgresMessages.visit(database.url(), namespace, waiting -> {
            waiting.listen(text -> heard.countDown());
            try (SilentProxy proxy = new SilentProxy(database.nodes.server.port())) {
                assertThatThrownBy(() -> PostgresMessages.visit(through(proxy), namespace, cut -> {
                            proxy.fallSilent();
                            await().atMost(Nodes.TIMEOUT)
                                    .until(() -> sessions("true").size() < 2);
                            return true;
                        }))
                        .hasMessageContaining("CONNECTION_LOST");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            waiting.send("still here");
            await().atMost(Nodes.TIMEOUT).until(() -> heard.getCount() == 0);
            return true;
        });
    }

    /** A visitor whose own connection has failed gets no more answers, so it would call healthy nodes silent. */
    @Test
    void a_visit_fails_when_the_server_ends_its_session() {
        String terminate =
                "select pg_terminate_backend(pid, 60000) from pg_stat_activity where usename = '" + database.role + "'";

        assertThatThrownBy(() -> visit(messages -> {
                    await().atMost(Nodes.TIMEOUT)
                            .until(() -> database.ask(terminate).isEmpty());
                    messages.send("anybody there?");
                    return "nobody has answered";
                }))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll("own connection", "CONNECTION_LOST");
    }

    @Test
    void an_exception_of_the_visit_is_not_blamed_on_the_connection() {
        IllegalArgumentException own = new IllegalArgumentException("no such key");

        assertThatThrownBy(() -> visit(messages -> {
                    throw own;
                }))
                .isSameAs(own);
    }

    @Test
    void a_visitor_hears_its_own_text_and_a_node_learns_its_role() throws Exception {
        PostgresLocks locks =
                database.nodes.open(database.nodes.builder("a").url(database.nodes.server.url(database.name)));
        Messages node = locks.messages().orElseThrow();
        CompletableFuture<Optional<String>> sender = new CompletableFuture<>();
        node.listen(text -> node.sender().thenAccept(sender::complete));
        Nodes.awaitReady(locks);

        visit(messages -> {
            CountDownLatch echo = new CountDownLatch(1);
            messages.listen(text -> echo.countDown());
            messages.send("hello");
            assertThat(echo.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(sender).succeedsWithin(Nodes.TIMEOUT).isEqualTo(Optional.of("the role " + database.role));
            assertThat(messages.answerTime()).isEqualTo(node.answerTime()).contains(Duration.ofSeconds(1));
            return true;
        });
    }

    private <T> T visit(PostgresMessages.Visit<T> visit) {
        return PostgresMessages.visit(database.url(), database.nodes.namespace, visit);
    }
}

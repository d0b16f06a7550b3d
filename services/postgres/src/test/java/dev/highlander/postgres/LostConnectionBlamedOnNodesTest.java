package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Messages;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A visitor whose own connection had failed simply got no more answers, and so called healthy nodes silent. */
final class LostConnectionBlamedOnNodesTest {
    private OwnDatabase database;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    private <T> T visit(PostgresMessages.Visit<T> visit) {
        return PostgresMessages.visit(database.url(), database.nodes.namespace, visit);
    }

    @Test
    void a_visit_fails_when_the_server_ends_its_session() {
        String terminate =
                "select pg_terminate_backend(pid, 60000) from pg_stat_activity where usename = '" + database.role + "'";

        assertThatThrownBy(() -> visit(messages -> {
                    await().until(() -> database.ask(terminate).isEmpty());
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
        PostgresLocks locks = database.nodes.open(database.nodes
                .builder("a")
                .url(database.nodes.server.url(database.name))
                .lease(Nodes.STEADY_LEASE));
        Messages node = locks.messages().orElseThrow();
        CompletableFuture<Optional<String>> sender = new CompletableFuture<>();
        node.listen(text -> node.sender().thenAccept(sender::complete));
        Nodes.awaitReady(locks);

        visit(messages -> {
            CountDownLatch echo = new CountDownLatch(1);
            messages.listen(text -> echo.countDown());
            messages.send("hello");
            assertThat(echo.await(Nodes.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(sender).succeedsWithin(Nodes.PATIENCE).isEqualTo(Optional.of("the role " + database.role));
            assertThat(messages.answerTime()).isEqualTo(node.answerTime()).contains(Duration.ofSeconds(1));
            return true;
        });
    }
}

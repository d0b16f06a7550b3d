package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.Node;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A database whose encoding lacks characters of a key: in LATIN1 there is no ł. */
@SuppressWarnings("deprecation") // also covers the released directory, which delegates
final class LatinDatabaseTest {
    private static final Key KEY = Key.of("łódź \\u0142");

    private final Nodes nodes = new Nodes();
    private final String url = nodes.server.url("latin");

    @BeforeEach
    void createDatabase() throws SQLException {
        nodes.execute("create database latin template template0 encoding 'LATIN1' locale 'C'");
    }

    @AfterEach
    void closeAll() {
        nodes.close();
        nodes.server.dropDatabase("latin");
    }

    @Test
    void the_question_who_runs_it_ends_nothing() throws Exception {
        nodes.start(nodes.open(nodes.builder("a").url(url)), KEY);
        long token = nodes.awaitStart().term().token();

        assertThat(PostgresDirectory.read(DatabaseUrl.parse(url), nodes.namespace, Duration.ofSeconds(5)))
                .singleElement()
                .satisfies(status -> {
                    assertThat(status.key()).isEqualTo(KEY);
                    assertThat(status.holder().orElseThrow().token()).hasValue(token);
                });
    }

    @Test
    void a_node_that_keeps_a_ledger_starts_it() throws Exception {
        nodes.start(
                nodes.open(nodes.builder("a").node(Node.named("węzeł")).url(url).ledger()), KEY);
        long token = nodes.awaitStart().term().token();

        assertThat(PostgresLedger.history(DatabaseUrl.parse(url), nodes.namespace, Optional.of(KEY), 5))
                .singleElement()
                .satisfies(term -> {
                    assertThat(term.key()).isEqualTo(KEY);
                    assertThat(term.node()).isEqualTo("węzeł");
                    assertThat(term.token()).isEqualTo(token);
                });
    }
}

package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.Nodes.Running;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Who holds what and who waits, as anyone with a connection can see it. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class KeyReaderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    private List<KeyDirectory.Entry> read() {
        return ListedKeys.read(DatabaseUrl.parse(nodes.server.url()), nodes.namespace, TIMEOUT);
    }

    /** Returns the status that matched, because the next reading may differ. */
    private KeyDirectory.Entry awaitOnly(Predicate<KeyDirectory.Entry> wanted) {
        Predicate<List<KeyDirectory.Entry>> matches = all -> all.size() == 1 && wanted.test(all.get(0));
        return await().atMost(Nodes.TIMEOUT).until(this::read, matches).get(0);
    }

    @Test
    void shows_the_holder_with_its_token_and_those_who_wait() throws Exception {
        nodes.startFirst(nodes.open("holder"), Key.of("a relay, of sorts"));
        Running running = nodes.awaitStart();
        nodes.start(nodes.open("second"), Key.of("a relay, of sorts"));
        nodes.start(nodes.open("third"), Key.of("a relay, of sorts"));

        KeyDirectory.Entry status =
                awaitOnly(only -> only.waiting().orElseThrow().equals(List.of("second", "third")));
        assertThat(status.key()).isEqualTo(Key.of("a relay, of sorts"));
        assertThat(status.state()).isEqualTo(KeyDirectory.State.RUNNING);
        Holder holder = status.holder().orElseThrow();
        assertThat(holder.node()).isEqualTo("holder");
        assertThat(holder.token()).hasValue(running.term().token());
        assertThat(holder.address()).contains("127.0.0.1");
        assertThat(holder.since()).isPresent();
    }

    @Test
    @Tag("thorough")
    void a_holder_that_does_not_answer_is_shown_by_what_the_server_knows() throws Exception {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port())) {
            String url = "jdbc:postgresql://127.0.0.1:" + proxy.port() + "/postgres?"
                    + nodes.server.url().replaceFirst(".*\\?", "");
            nodes.startFirst(nodes.open(nodes.builder("frozen").url(url)), Key.of("relay"));
            nodes.awaitStart();
            proxy.fallSilent();

            List<KeyDirectory.Entry> all =
                    ListedKeys.read(DatabaseUrl.parse(nodes.server.url()), nodes.namespace, Duration.ofMillis(100));

            assertThat(all).hasSize(1);
            assertThat(all.get(0).holder().orElseThrow().node()).isEqualTo("frozen");
            assertThat(all.get(0).state()).isEqualTo(KeyDirectory.State.SILENT);
            assertThat(all.get(0).key()).isEqualTo(Key.number(new Key.Named("relay").hash(nodes.namespace)));
        }
    }

    @Test
    @Tag("thorough")
    void where_there_is_a_ledger_it_tells_what_a_holder_runs_that_does_not_answer() throws Exception {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port())) {
            String url = "jdbc:postgresql://127.0.0.1:" + proxy.port() + "/postgres?"
                    + nodes.server.url().replaceFirst(".*\\?", "");
            // The server ends the silent session after 1.1 leases, and the directory must be read before.
            PostgresLocks.Builder frozen = nodes.builder("frozen").url(url).ledger();
            nodes.startFirst(nodes.open(frozen), Key.of("relay"));
            Running running = nodes.awaitStart();
            long token = running.term().token();
            proxy.fallSilent();

            KeyDirectory.Entry status = ListedKeys.read(
                            DatabaseUrl.parse(nodes.server.url()), nodes.namespace, Duration.ofMillis(100))
                    .get(0);

            assertThat(status.key()).isEqualTo(Key.of("relay"));
            assertThat(status.state()).isEqualTo(KeyDirectory.State.SILENT);
            assertThat(status.holder().orElseThrow().token()).hasValue(token);
            assertThat(status.holder().orElseThrow().since()).isPresent();
        }
    }

    @Test
    @Tag("thorough")
    void a_holder_that_settles_holds_and_does_not_run() throws Exception {
        nodes.start(nodes.open(nodes.builder("settling").lease(Lease.of(Nodes.TIMEOUT))), Key.of("relay"));

        KeyDirectory.Entry status = awaitOnly(only -> only.state() == KeyDirectory.State.HELD);

        assertThat(status.holder().orElseThrow().node()).isEqualTo("settling");
        assertThat(nodes.nobodyElseStarted()).isTrue();
    }

    @Test
    @Tag("thorough")
    void a_key_that_a_foreign_session_holds_is_wanted() throws Exception {
        long number = new Key.Named("relay").hash(nodes.namespace);
        try (Connection foreign = nodes.server.connect("postgres");
                Statement statement = foreign.createStatement()) {
            statement.execute("select pg_advisory_lock(" + number + ")");
            nodes.start(nodes.open("waiting"), Key.of("relay"));

            KeyDirectory.Entry status = awaitOnly(only -> true);

            assertThat(status.state()).isEqualTo(KeyDirectory.State.WANTED);
            assertThat(status.holder()).isEmpty();
            assertThat(status.waiting().orElseThrow()).containsExactly("waiting");
        }
    }

    @Test
    void another_namespace_shows_nothing_of_this_one() throws Exception {
        nodes.startFirst(nodes.open("holder"), Key.of("relay"));
        nodes.awaitStart();

        assertThat(ListedKeys.read(DatabaseUrl.parse(nodes.server.url()), new Nodes().namespace, Duration.ofMillis(10)))
                .isEmpty();
    }

    @Test
    void a_server_that_refuses_is_named_with_the_remedy() {
        DatabaseUrl url = DatabaseUrl.parse(nodes.server.url("nowhere"));

        assertThatThrownBy(() -> ListedKeys.read(url, nodes.namespace, TIMEOUT))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("no such database")
                .hasMessageContaining("[NO_DATABASE]");
    }
}

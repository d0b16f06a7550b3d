package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.internal.session.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Keys that other programs share, names of every kind, and the least that a role must be allowed. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class OperationsTest {
    /** LATIN1 has no ł. */
    private static final Key POLISH_KEY = Key.of("łódź \\u0142");

    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    @Test
    void what_a_node_holds_as_a_number_or_a_pair_no_other_program_gets_by_it() throws Exception {
        PostgresLocks locks = nodes.open("a");
        nodes.startFirst(locks, Key.number(-43));
        nodes.startFirst(locks, Key.pair(-2, Integer.MIN_VALUE));
        nodes.awaitStart();
        nodes.awaitStart();
        try (Connection foreign = nodes.server.connect("postgres");
                Statement statement = foreign.createStatement();
                ResultSet row = statement.executeQuery("select pg_try_advisory_lock(-43),"
                        + " pg_try_advisory_lock(-2, -2147483648), pg_try_advisory_lock(-1, -43)")) {
            row.next();
            assertThat(row.getBoolean(1)).as("the number").isFalse();
            assertThat(row.getBoolean(2)).as("the pair").isFalse();
            assertThat(row.getBoolean(3))
                    .as("a pair of the same bits as the number")
                    .isTrue();
        }
    }

    static Stream<String> names() {
        return Stream.of(
                "it's \"quoted\"",
                "back\\slash",
                "x'; drop role postgres; --",
                "? $1 %s {0}",
                "naïve 東京 🗝",
                "a name of more than the sixty-three bytes that an identifier of the server may have",
                "x".repeat(Namespace.MAX_BYTES));
    }

    @ParameterizedTest
    @Tag("thorough")
    @MethodSource("names")
    void a_namespace_and_a_key_of_any_characters_are_claimed_heard_of_and_found(String name) throws Exception {
        Namespace namespace = new Namespace(name);
        Key key = Key.of(name);
        Singleton first = nodes.start(nodes.open(nodes.builder("a '\"\\ ?").namespace(namespace)), key);
        nodes.awaitStart();
        nodes.start(nodes.open(nodes.builder("b '\"\\ ?").namespace(namespace)), key);
        await().atMost(Nodes.TIMEOUT).untilAsserted(() -> {
            List<KeyDirectory.Entry> seen = read(nodes.server.url(), namespace);
            assertThat(seen).extracting(KeyDirectory.Entry::key).containsExactly(key);
            assertThat(seen.get(0).waiting().orElseThrow()).containsExactly("b '\"\\ ?");
        });

        first.close();

        nodes.awaitStartOn("b '\"\\ ?");
    }

    private static List<KeyDirectory.Entry> read(String url, Namespace namespace) {
        return ListedKeys.read(DatabaseUrl.parse(url), namespace, Duration.ofSeconds(30));
    }

    @Test
    @Tag("thorough")
    void a_role_that_may_only_connect_runs_a_singleton_and_another_one_sees_who_does() throws Exception {
        String database = nodes.server.newDatabase();
        nodes.execute("revoke connect, temporary on database " + database + " from public");
        for (String role : List.of("least_runner", "least_reader")) {
            nodes.execute("create role " + role + " login password 'x' noinherit");
            nodes.execute("grant connect on database " + database + " to " + role);
        }
        try (Connection inside = nodes.server.connect(database);
                Statement statement = inside.createStatement()) {
            statement.execute("revoke all on schema public from public");
        }
        String runner = "postgres://least_runner:x@127.0.0.1:" + nodes.server.port() + "/" + database;
        nodes.start(nodes.open(nodes.builder("runner").url(runner)), Key.of("relay"));
        long token = nodes.awaitStart().term().token();

        List<KeyDirectory.Entry> seen = read(runner.replace("runner", "reader"), nodes.namespace);

        assertThat(seen).singleElement().satisfies(status -> {
            assertThat(status.key()).isEqualTo(Key.of("relay"));
            assertThat(status.state()).isEqualTo(KeyDirectory.State.RUNNING);
            assertThat(status.holder().orElseThrow().node()).isEqualTo("runner");
            assertThat(status.holder().orElseThrow().token()).hasValue(token);
            assertThat(status.holder().orElseThrow().since()).isPresent();
        });
    }

    /** As after an update of the operating system below the server, which says so at each log-in. */
    @Test
    @Tag("thorough")
    void a_database_whose_collations_are_of_an_older_version_serves_all_the_same() throws Exception {
        String database = "collated";
        nodes.execute("create database collated template template0 locale_provider builtin builtin_locale 'C.UTF-8'");
        nodes.execute("update pg_database set datcollversion = '0.1' where datname = '" + database + "'");
        try (Connection warned = nodes.server.connect(database)) {
            assertThat((Throwable) warned.getWarnings()).hasMessageContaining("collation version mismatch");
        }

        nodes.start(nodes.open(nodes.builder("a").url(nodes.server.url(database))), Key.of("relay"));

        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
    }

    /** A step of the server's clock is nothing to a protocol that does not read it. */
    @Test
    void no_statement_that_decides_reads_the_clock_of_the_server() {
        assertThat(List.of(Sql.TRY, Sql.RUN, Sql.CLEAN, Sql.UNLOCK, Sql.BEAT))
                .allSatisfy(sql -> assertThat(
                                Arrays.asList(sql.toLowerCase(Locale.ROOT).split("[^a-z_]+")))
                        .doesNotContain(
                                "now",
                                "clock_timestamp",
                                "statement_timestamp",
                                "transaction_timestamp",
                                "current_timestamp",
                                "localtimestamp",
                                "current_time",
                                "age"));
    }

    @Test
    @Tag("thorough")
    void the_status_shows_a_key_that_the_encoding_of_the_database_lacks() throws Exception {
        String url = latinDatabase();
        nodes.start(nodes.open(nodes.builder("a").url(url)), POLISH_KEY);
        long token = nodes.awaitStart().term().token();

        assertThat(ListedKeys.read(DatabaseUrl.parse(url), nodes.namespace, Duration.ofSeconds(30)))
                .singleElement()
                .satisfies(status -> {
                    assertThat(status.key()).isEqualTo(POLISH_KEY);
                    assertThat(status.holder().orElseThrow().token()).hasValue(token);
                });
    }

    @Test
    @Tag("thorough")
    void the_ledger_stores_a_key_that_the_encoding_of_the_database_lacks() throws Exception {
        String url = latinDatabase();
        nodes.start(
                nodes.open(nodes.builder("a").node(Node.named("węzeł")).url(url).ledger()), POLISH_KEY);
        long token = nodes.awaitStart().term().token();

        assertThat(PostgresLedger.history(DatabaseUrl.parse(url), nodes.namespace, Optional.of(POLISH_KEY), 5))
                .singleElement()
                .satisfies(term -> {
                    assertThat(term.key()).isEqualTo(POLISH_KEY);
                    assertThat(term.node()).isEqualTo("węzeł");
                    assertThat(term.token()).isEqualTo(token);
                });
    }

    private String latinDatabase() throws SQLException {
        String name = nodes.namespace.name();
        nodes.execute("create database \"" + name + "\" template template0 encoding 'LATIN1' locale 'C'");
        return nodes.server.url(name);
    }
}

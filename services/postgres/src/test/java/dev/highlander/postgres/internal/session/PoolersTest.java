package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Singleton;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.ListedKeys;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.Nodes.Running;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.SilentProxy;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.url.DatabaseUrlParser;
import dev.highlander.postgres.internal.url.ParsedUrl;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/** A PgBouncer between node and server: one that pools by session serves, any other is refused by name. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class PoolersTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();

    @TempDir
    private Path directory;

    private PgBouncer pooler;

    @BeforeEach
    void requireIt() {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
    }

    @AfterEach
    void closeAll() {
        nodes.close();
        if (pooler != null) {
            pooler.close();
        }
    }

    private String pooled(String mode, Map<String, String> settings) {
        pooler = PgBouncer.start(nodes.server, mode, directory, settings);
        return pooler.url("postgres");
    }

    private Problem problemOf(String url) throws Exception {
        return Nodes.awaitRefusal(nodes.open(nodes.builder("refused").url(url)));
    }

    /** Forty settles would take longer than a test may: each clean release is heard, through the pooler. */
    @Test
    void session_mode_serves_and_a_clean_release_is_heard_through_it() throws Exception {
        String url = pooled("session", Map.of());
        Map<String, Singleton> all = new HashMap<>();
        for (String node : List.of("a", "b")) {
            all.put(node, nodes.start(nodes.open(nodes.builder(node).url(url)), KEY));
        }
        Set<String> ran = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            String node = nodes.awaitStart().term().node();
            ran.add(node);
            all.get(node).stepDown(Duration.ofMillis(50));
        }
        assertThat(ran).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void a_node_behind_a_pooler_and_one_without_exclude_each_other() throws Exception {
        nodes.startFirst(nodes.open(nodes.builder("pooled").url(pooled("session", Map.of()))), KEY);
        Running first = nodes.awaitStart();
        PostgresLocks direct = nodes.open("direct");
        nodes.start(direct, KEY);
        nodes.startFirst(direct, Key.of("another"));
        assertThat(nodes.awaitStart().term().key()).isEqualTo(Key.of("another"));

        pooler.close();

        first.awaitEnd();
        assertThat(nodes.awaitStart().term().node()).isEqualTo("direct");
    }

    /** The pooler would wait for its client for ever, but the server does not: our setting reached it, and stays. */
    @Test
    void a_node_that_fell_silent_behind_a_pooler_is_dispossessed_too() throws Exception {
        String url = pooled("session", Map.of());
        try (SilentProxy proxy = new SilentProxy(pooler.port())) {
            nodes.startFirst(
                    nodes.open(nodes.builder("hung").url(url.replace(":" + pooler.port(), ":" + proxy.port()))), KEY);
            Running first = nodes.awaitStart();
            nodes.start(nodes.open("next"), KEY);

            proxy.fallSilent();

            first.awaitEnd();
            assertThat(nodes.awaitStart().term().node()).isEqualTo("next");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"transaction", "statement"})
    void other_modes_are_refused(String mode) throws Exception {
        Problem problem = problemOf(pooled(mode, Map.of()));

        assertThat(problem.code()).isEqualTo("POOLER");
        assertThat(problem.remedy()).contains("pool_mode=session");
    }

    /** It answers with a violation of the protocol, as for everything that it refuses. */
    @Test
    void a_wrong_password_is_a_refusal_in_the_words_of_the_pooler() throws Exception {
        Path users = Files.writeString(directory.resolve("users.txt"), "\"postgres\" \"right\"\n");

        Problem problem = problemOf(pooled("session", Map.of("auth_type", "plain", "auth_file", users.toString())));

        assertThat(problem.code()).isIn("CONNECTION_REFUSED", "AUTHENTICATION");
        assertThat(problem.what()).contains("password authentication failed");
    }

    /** With two sessions, and clients that take their turns in step, each would always get the same one. */
    @ParameterizedTest
    @CsvSource({"2, 1, false", "3, 1, false", "2, 1, true", "3, 1, true", "3, 0, true"})
    void a_pooler_is_found_out_in_whichever_order_it_hands_out_sessions(int sessions, String inCircle, boolean isBrief)
            throws Exception {
        ParsedUrl url = parse(pooled("transaction", Map.of("server_round_robin", inCircle)));
        UrlConnector connector = new UrlConnector(url, new Properties(), "client");
        List<Connection> fillers = new ArrayList<>();
        for (int i = 0; i < sessions; i++) {
            Connection filler = connector.connect(10_000).connection();
            fillers.add(filler);
            filler.setAutoCommit(false);
            filler.createStatement().execute("select 1");
        }
        for (Connection filler : fillers) {
            filler.commit();
            filler.close();
        }
        try (Connection client = connector.connect(10_000).connection()) {
            PoolerCheck check = new PoolerCheck(client, connector, 10_000, () -> () -> {}, isBrief);
            assertThatThrownBy(check::pass).isInstanceOf(RefusedException.class).hasMessageContaining("[POOLER]");
            check.abandon();
        }
    }

    /** Such a pooler drops the notifications for an idle client, so the node could take an outdated {@code clean} for evidence. */
    @Test
    void a_pooler_that_passes_the_brief_check_by_chance_is_refused_before_a_new_key_is_taken() throws Exception {
        assertThat(takeBackThrough(luckyClients(pooled("transaction", Map.of()))))
                .containsExactly("admitted", "POOLER");
    }

    @Test
    void no_new_key_is_taken_while_a_take_back_delays_the_rest_of_the_check() throws Exception {
        List<Connection> clients = luckyClients(pooled("transaction", Map.of()));
        long lock = Long.parseUnsignedLong(LockId.of(KEY, nodes.namespace).wire(), 16);
        try (Connection rival = nodes.server.connect("postgres")) {
            assertThat(takeBackThrough(
                            clients, Nodes.LEASE, () -> Query.one(rival, "select pg_advisory_lock(?)", lock)))
                    .doesNotContain("new key")
                    .contains("POOLER");
        }
    }

    @Test
    void a_pooler_that_was_refused_once_gets_no_second_brief_check() throws Exception {
        String url = pooled("transaction", Map.of());
        List<Connection> clients = new ArrayList<>(List.of(client(url), client(url)));
        clients.addAll(luckyClients(url));

        assertThat(takeBackThrough(clients)).containsExactly("POOLER");
    }

    /** Two clients that keep their sessions at first, as they may on a busy pooler. An open transaction holds the second one in place. */
    private static List<Connection> luckyClients(String url) throws Exception {
        Connection second = client(url);
        second.setAutoCommit(false);
        Query.run(second, "select 1");
        AtomicBoolean ignoresCommit = new AtomicBoolean(true);
        Connection pinned = (Connection) Proxy.newProxyInstance(
                PoolersTest.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> method.getName().equals("setAutoCommit") && ignoresCommit.getAndSet(false)
                        ? null
                        : method.invoke(second, arguments));
        return List.of(client(url), pinned);
    }

    private static Connection client(String url) throws Exception {
        Connection client = new UrlConnector(parse(url), new Properties(), "client")
                .connect(60_000)
                .connection();
        client.unwrap(PGConnection.class).setPrepareThreshold(0);
        return client;
    }

    private Set<String> takeBackThrough(List<Connection> clients) throws Exception {
        return takeBackThrough(clients, Lease.of(Duration.ofMinutes(1)), () -> null);
    }

    /** Interrupts a holder that then wants a further key. Returns its events until it has that key or has used up {@code clients}. */
    private Set<String> takeBackThrough(List<Connection> clients, Lease lease, Callable<?> inOutage) throws Exception {
        Connection direct = nodes.server.connect("postgres");
        Queue<Connection> next = new ConcurrentLinkedQueue<>(List.of(direct));
        CompletableFuture<Void> over = new CompletableFuture<>();
        PostgresLocks locks = nodes.open(PostgresLocks.builder()
                .connections(next::poll)
                .namespace(nodes.namespace)
                .lease(lease));
        nodes.startFirst(locks, KEY);
        nodes.awaitStart();
        direct.abort(Runnable::run);
        Nodes.awaitRefusal(locks);
        inOutage.call();

        Set<String> events = new CopyOnWriteArraySet<>();
        locks.listen(condition -> {
            String code = condition.problem().map(Problem::code).orElse("admitted");
            if (!code.equals("NO_CONNECTION")) {
                events.add(code);
            } else if (!events.isEmpty()) {
                over.complete(null);
            }
        });
        locks.claim(Key.of("another"), new Claimant() {
            @Override
            public void granted(Hold hold) {
                events.add("new key");
                hold.release();
                over.complete(null);
            }

            @Override
            public void startable(Hold hold) {}

            @Override
            public void lost(Hold hold, Loss why) {}
        });
        next.addAll(clients);
        over.get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return events;
    }

    @Test
    void one_that_keeps_the_locks_of_clients_that_left_is_refused() throws Exception {
        assertThat(problemOf(pooled("session", Map.of("server_reset_query", "")))
                        .code())
                .isEqualTo("POOLER_KEEPS_LOCKS");
    }

    /** They may be other clients' by then. */
    @Test
    void the_sessions_of_a_refused_pooler_are_left_alive_and_without_a_lock() throws Exception {
        ParsedUrl url = parse(pooled("session", Map.of("server_reset_query", "")));
        String name = "left alone " + ThreadLocalRandom.current().nextInt(); // other tests have locks, too
        UrlConnector connector = new UrlConnector(url, new Properties(), name);
        try (Connection client = connector.connect(10_000).connection()) {
            assertThatThrownBy(() -> new PoolerCheck(client, connector, 2_000).pass())
                    .hasMessageContaining("[POOLER_KEEPS_LOCKS]");
        }
        try (Connection direct = nodes.server.connect("postgres");
                PreparedStatement statement = direct.prepareStatement(
                        "select count(*), count(l.pid) from pg_stat_activity a left join pg_locks l"
                                + " on l.pid = a.pid and locktype = 'advisory' where application_name = ?")) {
            statement.setString(1, name);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                assertThat(row.getInt(1)).isEqualTo(2);
                assertThat(row.getInt(2)).isZero();
            }
        }
    }

    @Test
    void one_with_no_session_left_to_compare_with_is_refused() throws Exception {
        assertThat(problemOf(pooled("session", Map.of("default_pool_size", "1")))
                        .code())
                .isEqualTo("POOLER_UNPROVEN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void a_visitor_hears_the_nodes_in_session_mode_and_needs_one_session(String sessions) throws Exception {
        DatabaseUrl url = DatabaseUrl.parse(pooled("session", Map.of("default_pool_size", sessions)));
        nodes.startFirst(nodes.open("a"), KEY);
        nodes.awaitStart();

        assertThat(ListedKeys.read(url, nodes.namespace, Nodes.TIMEOUT))
                .map(KeyDirectory.Entry::state)
                .containsExactly(KeyDirectory.State.RUNNING);
    }

    @Test
    void a_direct_connection_costs_no_second_one() throws Exception {
        AtomicInteger made = new AtomicInteger();
        Nodes.awaitReady(nodes.open(PostgresLocks.builder()
                .connections(() -> {
                    made.incrementAndGet();
                    return nodes.server.connect("postgres");
                })
                .namespace(nodes.namespace)
                .lease(Nodes.LEASE)));

        assertThat(made).hasValue(1);
    }

    private static ParsedUrl parse(String url) {
        return DatabaseUrlParser.parse(url, Map.of(), new Properties());
    }
}

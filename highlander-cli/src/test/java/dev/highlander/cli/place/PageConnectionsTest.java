package dev.highlander.cli.place;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Status;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.Shutdown;
import dev.highlander.internal.access.DatabaseAccess;
import dev.highlander.internal.access.NodeAccess;
import dev.highlander.internal.job.request.History;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.page.internal.NodeSource;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The readings of a page share their connections, on real servers. The tests take turns, because they count and restart. */
@Tag("thorough")
class PageConnectionsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int READINGS = 8;

    private static PostgresServer server;

    private final String database = server.newDatabase();

    @BeforeAll
    static void start() {
        server = PostgresServer.builder().setting("log_connections", "on").start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private LockSettings settings(String kind) {
        LockSettings settings = kind.equals("tables")
                ? LockSettings.of("tables:" + server.url(database))
                : LockSettings.of(server.url(database)).set("ledger", "true");
        return settings.lease(Lease.of(Duration.ofSeconds(30)));
    }

    private static Access visit(LockSettings settings) {
        return LockServices.of(Context.PLAIN).find(settings).visit();
    }

    /** Returns a node that has created all tables. */
    private Highlander node(String kind) {
        Highlander node = Highlander.connect(settings(kind));
        await().atMost(TIMEOUT).until(() -> node.locks().condition().isReached());
        assertThat(node.locks().jobRecords().absence()).isEmpty();
        return node;
    }

    private long logIns() throws IOException {
        return Files.readAllLines(server.logFile()).stream()
                .filter(line -> line.contains("connection authorized"))
                .count();
    }

    private List<String> sessionStates() throws SQLException {
        try (Connection admin = server.connect("postgres")) {
            return Query.texts(
                    admin,
                    "select state from pg_stat_activity where backend_type = 'client backend' and datname = ?",
                    database);
        }
    }

    /** Leaves room for the renewal of old connections, which a slow machine may reach. */
    private void assertSharedConnections(Callable<?> reading) throws Exception {
        reading.call();
        long before = logIns();
        for (int i = 0; i < READINGS; i++) {
            reading.call();
        }
        assertThat(before).isPositive();
        assertThat(logIns() - before).isLessThan(READINGS);
    }

    @Test
    void an_application_without_a_singleton_is_not_silent() {
        try (Highlander node = Highlander.connect(
                        settings("postgres").set("application", "shop").node(Node.named("shop-1")));
                Access access = visit(settings("postgres"))) {
            String name = node.locks().node().name();
            await().atMost(TIMEOUT)
                    .until(
                            () -> LockServiceClient.reading(access, false).nodes(),
                            nodes -> nodes.living().contains(name)
                                    && nodes.silent().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "tables"})
    void a_visitor_keeps_its_sessions_and_does_not_notice_a_restart(String kind) throws Exception {
        node(kind).close();
        try (Access access = visit(settings(kind))) {
            assertSharedConnections(() -> LockServiceClient.reading(access, false));
            assertThat(sessionStates()).isNotEmpty().doesNotContain("idle in transaction");
            await().atMost(TIMEOUT).until(this::sessionStates, states -> states.size() <= 2);

            server.restart(Shutdown.FAST);

            assertThat(LockServiceClient.reading(access, true).gaps()).isEmpty();
            assertThat(History.read(access, List.of()).stored()).isTrue();
            // On tables, the messages of a visitor have a short lease, which a stall of this machine may end.
            await().atMost(TIMEOUT)
                    .until(() -> LockServiceClient.reading(access, false).gaps(), List::isEmpty);
        }
        await().atMost(TIMEOUT).until(this::sessionStates, List::isEmpty);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "tables"})
    void a_node_lists_the_keys_on_one_more_session(String kind) throws Exception {
        try (Highlander node = node(kind);
                Access access = new NodeSource(node).open()) {
            assertSharedConnections(access.keys()::roster);
            await().atMost(TIMEOUT).until(this::sessionStates, states -> states.size() == 3); // two are the node's own

            server.restart(Shutdown.FAST);

            assertThat(access.keys().read()).isEmpty();
        }
        await().atMost(TIMEOUT).until(this::sessionStates, List::isEmpty);
    }

    @Test
    void a_connection_that_may_come_from_a_pool_is_not_kept() throws Exception {
        try (Locks locks = PostgresLocks.builder()
                        .connections(() -> server.connect(database))
                        .connect();
                Access access = NodeAccess.lasting(locks)) {
            access.keys().roster();

            await().atMost(TIMEOUT).until(() -> sessionStates().size() == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "tables"})
    void a_role_that_may_only_read_gets_the_status_on_one_connection(String kind) throws Exception {
        assertThat(Status.of(urlWithOneConnection(kind, "pg_read_all_data")).gaps())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "tables"})
    void each_part_of_a_visit_waits_until_the_server_has_ended_the_session_before(String kind) throws Exception {
        LockSettings settings = LockSettings.of(urlWithOneConnection(kind, "pg_read_all_data, pg_write_all_data"));
        try (Access access = DatabaseAccess.once(LockServices.of(Context.PLAIN).find(settings))) {
            assertThat(access.keys().read()).isEmpty();
            assertThat(access.notes()).isPresent();
            assertThat(History.read(access, List.of()).stored()).isTrue();
            // On tables, the messages of a visitor have a short lease, which a stall of this machine may end.
            assertThat(String.valueOf(catchThrowable(() -> access.withMessages((nodes, notes, timeout) -> true))))
                    .doesNotContain("TOO_MANY_CONNECTIONS");
            assertThat(access.keys().read()).isEmpty();
        }
    }

    /** Creates the tables, and a role that may have one session. The server ends its sessions late. */
    private String urlWithOneConnection(String kind, String rights) throws SQLException {
        node(kind).close();
        String role = "visitor_of_" + database;
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute("create role " + role + " login password 'x' connection limit 1 in role " + rights);
        }
        String url = "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?password=x&user=" + role;
        return (kind.equals("tables") ? "tables:" : "") + url + LateClosingSockets.PARAMETERS;
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "tables"})
    void a_single_question_keeps_no_session_that_would_count_against_a_limit(String kind) throws Exception {
        node(kind).close();
        try (Access access = DatabaseAccess.once(LockServices.of(Context.PLAIN).find(settings(kind)))) {
            assertThat(access.keys().read()).isEmpty();
            assertThat(History.read(access, List.of()).stored()).isTrue();

            await().atMost(TIMEOUT).until(this::sessionStates, List::isEmpty);
        }
    }

    @Test
    void a_resting_session_collects_no_messages() throws Exception {
        try (Access resting = visit(settings("postgres"));
                Access other = visit(settings("postgres"))) {
            heardUntilEcho(resting, "first");
            heardUntilEcho(other, "between");

            assertThat(heardUntilEcho(resting, "second")).containsExactly("second");
        }
    }

    private static List<String> heardUntilEcho(Access access, String text) throws InterruptedException {
        return access.withMessages((nodes, notes, timeout) -> {
            List<String> heard = new CopyOnWriteArrayList<>();
            nodes.listen(heard::add);
            nodes.send(text);
            await().atMost(TIMEOUT).until(() -> heard.contains(text));
            return heard;
        });
    }

    @Test
    void a_visitor_of_redis_keeps_its_connections_and_does_not_notice_a_restart() throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (RedisServer redis = RedisServer.start();
                Access access = visit(LockSettings.of(redis.url()))) {
            LockServiceClient.reading(access, false);
            long before = Long.parseLong(redis.info("total_connections_received"));
            for (int i = 0; i < READINGS; i++) {
                LockServiceClient.reading(access, false);
            }
            assertThat(Long.parseLong(redis.info("total_connections_received")) - before)
                    .isLessThan(READINGS);

            redis.crash();
            redis.startAgain();

            assertThat(LockServiceClient.reading(access, true).gaps()).isEmpty();
            await().atMost(TIMEOUT)
                    .until(() -> LockServiceClient.reading(access, false).gaps(), List::isEmpty);
        }
    }
}

package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.Condition;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both lock services on Postgres find a transaction that holds rows in silence, with the rights of an ordinary role. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class SilentTransactionTest {
    private static final String LOCK_ROW = "select id from orders where 'secret' <> '' for update";

    private final PostgresServer postgres = PostgresServer.shared(18);
    private final String database = postgres.newDatabase();
    private final String role = "role_" + database;
    private final String url =
            "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/" + database + "?password=x&user=" + role;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private Connection admin;
    private Connection silent;

    @BeforeEach
    void lockRow() throws SQLException {
        admin = closing(postgres.connect(database));
        execute(admin, """
                create role ROLE login password 'x'; create role owner_ROLE role ROLE; alter role ROLE set role = owner_ROLE;
                create table orders as select 1 as id; grant all on orders to public; grant all on schema public to public
                """.replace("ROLE", role));
        silent = closing(DriverManager.getConnection(url));
        execute(silent, "begin; " + LOCK_ROW);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tables:"})
    void work_is_blocked_until_the_printed_statement_is_executed_unless_its_handover_was_graceful(String prefix)
            throws Exception {
        Highlander node = connect(prefix, "b");
        Singleton leaving = startLoop(connect(prefix, "a"), "handed-over");
        await(() -> leaving.state() == State.RUNNING);
        Singleton handedOver = startLoop(node, "handed-over");
        awaitTwoChecks(node);
        leaving.close();
        await(() -> handedOver.state() == State.RUNNING);
        Singleton withUnknownPredecessor = startLoop(node, "billing");
        FutureTask<?> work = waitForRow(url, 1);

        await(() -> NodeHealth.troubleOf(withUnknownPredecessor).isPresent());

        Trouble trouble = NodeHealth.troubleOf(withUnknownPredecessor).orElseThrow();
        assertThat(trouble.kind()).isEqualTo(Trouble.Kind.WORK_BLOCKED);
        assertThat(trouble.text()).contains("127.0.0.1").doesNotContain("secret");
        assertThat(NodeHealth.troubleOf(handedOver)).isEmpty();
        assertThat(work).isNotDone();
        execute(admin, trouble.text().substring(trouble.text().indexOf("select ")));
        await(work::isDone);
        work.get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tables:"})
    void only_a_holder_of_rows_counts_and_it_blocks_once_the_own_role_waits(String prefix) throws Exception {
        ReservationShelf shelf = shelf(prefix);
        execute(closing(DriverManager.getConnection(url)), "begin; select * from orders");
        assertThat(shelf.silentTransactions(Duration.ofHours(1))).isEmpty();
        execute(admin, "grant pg_read_all_stats to " + role);

        var unusedOfOtherRole = waitForRow(postgres.url(database), 1);
        assertThat(awaitOnlyOne(shelf).blocksOwnRole()).isFalse();

        var unusedBehindIt = waitForRow(url, 2);
        assertThat(awaitOnlyOne(shelf).blocksOwnRole()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tables:"})
    void the_statement_spares_a_later_transaction_of_the_session(String prefix) throws Exception {
        ReservationShelf shelf = shelf(prefix);
        SilentTransaction first = awaitOnlyOne(shelf);
        execute(silent, "commit");
        execute(silent, "begin; " + LOCK_ROW);
        execute(admin, "set timezone = 'Asia/Kathmandu'");

        assertThat(countRows(first.terminationSql())).isZero();
        assertThat(countRows(awaitOnlyOne(shelf).terminationSql())).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tables:"})
    void a_refused_query_leaves_the_node_its_session(String prefix) throws Exception {
        ReservationShelf shelf = shelf(prefix);
        execute(
                admin,
                "revoke execute on function pg_blocking_pids from public; create table started as select now() as at");

        assertThatThrownBy(() -> shelf.silentTransactions(Duration.ZERO)).isInstanceOf(LocksUnavailableException.class);

        assertThat(shelf.unmarkedNodes()).isEmpty();
        assertThat(countRows(
                        "select from pg_stat_activity, started where backend_start > at and usename = '" + role + "'"))
                .isZero();
    }

    @ParameterizedTest
    @CsvSource({"'', postgres", "tables:, tables staging."})
    void the_marks_of_the_fence_have_the_schema_only_if_it_separates_locks(String prefix, String place)
            throws Exception {
        execute(
                admin,
                "create schema staging authorization owner_" + role + "; alter role " + role
                        + " set search_path = staging");

        LockScope scope = shelf(prefix).scope().orElseThrow();

        assertThat(scope).isEqualTo(new LockScope(place, Namespace.DEFAULT, scope.identity()));
        assertThat(countRows("select from pg_control_system(), pg_database d where datname = current_database()"
                        + " and system_identifier || ' ' || d.oid = '" + scope.identity() + "'"))
                .isOne();
    }

    private Highlander connect(String prefix, String name) throws Exception {
        Highlander node =
                closing(Highlander.connect(LockSettings.of(prefix + url).node(Node.named(name))));
        await(() -> node.locks().condition().isReached());
        return node;
    }

    private ReservationShelf shelf(String prefix) throws Exception {
        return ReservationShelf.of(connect(prefix, "a").locks()).orElseThrow();
    }

    /** On tables, a standby recognizes a graceful handover only if it has seen the holder before. */
    private void awaitTwoChecks(Highlander node) throws Exception {
        await(() -> node.locks().condition().phase() == Condition.Phase.READY);
        CountDownLatch checks = new CountDownLatch(2);
        opened.push(node.locks().listenToChecks(check -> checks.countDown()));
        await(() -> checks.getCount() == 0);
    }

    private static Singleton startLoop(Highlander node, String key) {
        return node.run(key, term -> new CountDownLatch(1).await());
    }

    private static SilentTransaction awaitOnlyOne(ReservationShelf shelf) throws Exception {
        await(() -> shelf.silentTransactions(Duration.ZERO).size() == 1);
        return shelf.silentTransactions(Duration.ZERO).get(0);
    }

    /** Returns when {@code waiters} sessions wait for a lock. */
    private FutureTask<?> waitForRow(String login, int waiters) throws Exception {
        FutureTask<?> work = new FutureTask<>(() -> {
            try (Connection connection = DriverManager.getConnection(login)) {
                execute(connection, LOCK_ROW);
                return true;
            }
        });
        new Thread(work).start();
        await(() -> countRows(
                        "select from pg_stat_activity where datname = current_database() and wait_event in ('tuple', 'transactionid')")
                == waiters);
        return work;
    }

    private int countRows(String query) throws SQLException {
        try (Statement statement = admin.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            int count = 0;
            while (rows.next()) {
                count++;
            }
            return count;
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .dontCatchUncaughtExceptions()
                .atMost(Duration.ofMinutes(3))
                .until(condition);
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }
}

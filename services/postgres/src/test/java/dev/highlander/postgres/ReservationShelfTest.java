package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SideTables;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records of reservations, and the mark of the nodes that obey them. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class ReservationShelfTest {
    private static final Key KEY = Key.of("backup");
    private static final String ID = UUID.randomUUID().toString();
    private static final List<String> IDS = List.of(ID, UUID.randomUUID().toString());

    /** So long that no settle ends, and no node reviews its mark by itself. */
    private static final Lease LONG = Lease.of(Duration.ofMinutes(20));

    private final List<Claims> claims = new ArrayList<>();
    private OwnDatabase database;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
    }

    @AfterEach
    void close() throws SQLException {
        claims.forEach(Claims::end);
        database.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_node_without_jobs_creates_nothing_and_finds_a_later_table_on_its_one_connection(boolean stores)
            throws Exception {
        database.execute("grant create on schema public to " + database.role);
        ReservationShelf shelf = shelf(node("a").jobRecords(stores));
        assertThat(shelf.read(IDS)).isEmpty();
        assertThatThrownBy(() -> shelf.replace(ID, "", "one")).hasMessageContaining("[JOBS_MISSING]");
        assertThat(shelf.unmarkedNodes()).isEmpty();
        assertThat(shelf.reserves(true)).isFalse();

        createTable("Odd's ?");
        insert("Odd's ?", "one");

        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "one"));
        assertThat(shelf.replace(ID, "other", "two")).isFalse();
        assertThat(shelf.replace(ID, "one", "two")).isTrue();
        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "two"));
        assertThat(database.ask("select pid from pg_stat_activity where usename = '" + database.role + "'"))
                .hasSize(1);
    }

    @Test
    void a_session_is_busy_while_it_executes_a_statement_or_its_state_is_hidden() throws Exception {
        String owner = "owner_" + database.name;
        database.execute("create role " + owner + " role " + database.role + "; alter role " + database.role
                + " set role = " + owner);
        ReservationShelf shelf = shelf(node("a"));
        String admin =
                database.ask("select pg_backend_pid() from pg_advisory_lock(1)").get(0);
        try (Connection pooled = DriverManager.getConnection(database.url().jdbcUrl(), database.role, "x")) {
            String own = Query.one(pooled, "select pg_backend_pid()");
            assertThat(shelf.busySessions()).containsOnlyKeys(admin);

            database.execute("grant pg_read_all_stats to " + database.role);
            assertThat(shelf.busySessions()).isEmpty();

            FutureTask<?> statement = new FutureTask<>(() -> Query.texts(pooled, "select pg_advisory_lock(1)"));
            new Thread(statement).start();
            await().atMost(Nodes.TIMEOUT).until(() -> shelf.busySessions().containsKey(own));

            database.execute("select pg_advisory_unlock(1)");
            statement.get();
            assertThat(shelf.busySessions()).isEmpty();
        }
    }

    @Test
    void a_holder_writes_where_the_status_reads() throws Exception {
        createTable("older");
        createTable("used");
        database.execute("insert into used.highlander_jobs values ('" + hash() + "', gen_random_uuid(), 'a job')");
        ReservationShelf shelf = shelf(node("a"));
        assertThat(database.nodes.opened().jobRecords().absence()).isEmpty();

        assertThat(shelf.reserves(false)).isTrue();
        assertThat(shelf.replace(ID, "", "one")).isTrue();

        assertThat(((KeyShelf) database.nodes.opened().jobRecords()).readKeyRecords())
                .isEqualTo(Map.of(ID, "one"));
        assertThat(shelf(node("b").jobRecords(false)).read(IDS)).isEqualTo(Map.of(ID, "one"));
    }

    @Test
    void numeric_keys_and_nodes_that_stop_on_an_outage_reserve_nothing() throws Exception {
        createTable("public");
        ReservationShelf shelf = shelf(node("a").stopOnOutage());
        assertThat(database.nodes.opened().jobRecords().absence()).isEmpty();

        assertThat(shelf.reserves(true)).isFalse();
        assertThat(List.of(KEY, Key.number(1), Key.pair(1, 2)))
                .filteredOn(shelf::covers)
                .containsExactly(KEY);
    }

    @Test
    void a_record_is_found_in_any_table_also_after_a_move_and_a_later_copy_does_not_count() throws Exception {
        createTable("empty");
        createTable("used");
        createTable("backup");
        insert("used", "one");
        insert("backup", "stale");
        ReservationShelf shelf = shelf(node("a"));
        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "one"));
        assertThat(shelf.replace(ID, "", "two")).isFalse();
        assertThat(shelf.replace(ID, "one", "two")).isTrue();

        database.execute("alter schema used rename to moved");

        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "two"));
    }

    @Test
    void with_a_ledger_only_the_table_beside_it_counts() throws Exception {
        database.execute("create schema other; create table other.highlander_jobs ()");
        database.openLedger();
        insert("public", "one");

        assertThat(shelf(database.builder("a")).read(IDS)).isEqualTo(Map.of(ID, "one"));
    }

    @Test
    void a_locked_table_fails_a_read_and_a_write_but_costs_neither_a_key_nor_the_mark() throws Exception {
        createTable("public");
        try (Connection other = database.connect()) {
            other.setAutoCommit(false);
            Query.update(other, "lock table highlander_jobs");
            ReservationShelf shelf = shelf(node("a").lease(Nodes.LEASE));
            Hold hold = hold();

            assertThatThrownBy(() -> shelf.read(IDS)).hasMessageContaining("[LEDGER_LOCKED]");
            assertThatThrownBy(() -> shelf.replace(ID, "", "one")).hasMessageContaining("[LEDGER_LOCKED]");
            assertThat(shelf.unmarkedNodes()).isEmpty();
            assertConfirmed(hold);
        }
    }

    @Test
    void an_unmarked_node_is_listed_but_a_second_connection_or_another_namespace_is_not() throws Exception {
        createTable("public");
        ReservationShelf shelf = shelf(node("a"));
        assertThat(database.nodes.opened().jobRecords().absence()).isEmpty();
        String asNode = "select set_config('application_name', ?, false), pg_advisory_lock_shared(?, 1200000)";
        try (Connection older = database.connect();
                Connection stranger = database.connect();
                Connection elsewhere = database.nodes.server.connect("postgres")) {
            Query.one(older, asNode, "older", Channels.nodes(database.nodes.namespace));
            Query.one(stranger, asNode, "stranger", Channels.nodes(new Namespace("other")));
            Query.one(elsewhere, asNode, "elsewhere", Channels.nodes(database.nodes.namespace));

            assertThat(shelf.unmarkedNodes()).containsExactly("older");
        }
    }

    /** After a failover, all nodes connect while the holder looks. */
    @Test
    void a_node_is_not_unmarked_at_any_step_of_its_admission() throws Exception {
        ReservationShelf holder = shelf(node("a"));
        List<String> seen = new CopyOnWriteArrayList<>();

        shelf(connectedBy(() -> {
            Connection real = database.connect();
            return (Connection) Proxy.newProxyInstance(
                    ReservationShelfTest.class.getClassLoader(),
                    new Class<?>[] {Connection.class},
                    (self, method, arguments) -> {
                        if (method.getName().endsWith("Statement")) {
                            seen.addAll(holder.unmarkedNodes());
                        }
                        try {
                            return method.invoke(real, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }));

        assertThat(seen).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke update on jobs.highlander_jobs from ROLE",
                "revoke usage on schema jobs from ROLE",
                "alter table jobs.highlander_jobs enable row level security",
                "alter table jobs.highlander_jobs drop record"
            })
    void the_loss_of_the_only_table_costs_a_marked_node_a_settle_and_a_new_node_nothing(String change)
            throws Exception {
        createTable("jobs");
        insert("jobs", "one");
        ReservationShelf marked = shelf(node("a"));
        assertThat(marked.read(IDS)).isNotEmpty();

        database.execute(change.replace("ROLE", database.role));

        assertThatThrownBy(() -> marked.read(IDS)).hasMessageContaining("[PRIVILEGE]");
        assertThat(shelf(node("b")).read(IDS)).isEmpty();
        assertThat(marked.unmarkedNodes()).containsExactly("a", "b");
    }

    @Test
    void nodes_with_the_same_tables_reserve_beside_the_table_of_another_application() throws Exception {
        createForeignTable();
        createTable("orders");
        ReservationShelf holder = writer(node("a"));
        ReservationShelf standby = shelf(node("b"));

        assertThat(holder.unmarkedNodes()).isEmpty();
        assertThat(holder.reserve(ID, "", "one")).isTrue();
        assertThat(standby.read(IDS)).isEqualTo(Map.of(ID, "one"));
    }

    /** The mistakes {@code skipsForeignTables} and {@code acceptsFullMark}: an older table hides the record from a node that reads both. */
    @Test
    void nodes_with_different_tables_are_unmarked_for_each_other() throws Exception {
        createForeignTable();
        createTable("orders");
        ReservationShelf narrow = shelf(node("narrow"));
        ReservationShelf full = shelf(node("full").url(database.nodes.server.url(database.name)));

        assertThat(narrow.unmarkedNodes()).containsExactly("full");
        assertThat(full.unmarkedNodes()).containsExactly("narrow");
    }

    /** The mistakes {@code readsUnchecked}, {@code newMarkEndsSettle} and {@code ignoresOwnChange}. */
    @ParameterizedTest
    @ValueSource(strings = {"grant all on highlander_jobs to ROLE", "revoke all on more.highlander_jobs from ROLE"})
    void a_changed_mark_is_a_lost_mark(String change) throws Exception {
        createForeignTable();
        createTable("orders");
        createTable("more");
        ReservationShelf shelf = shelf(node(database.name));
        assertThat(shelf.read(IDS)).isEmpty();

        database.execute(change.replace("ROLE", database.role));

        assertThatThrownBy(() -> shelf.read(IDS)).hasMessageContaining("[PRIVILEGE]");
        assertThat(shelf.unmarkedNodes()).containsExactly(database.name);
        assertThatThrownBy(() -> shelf.read(IDS)).hasMessageContaining("[PRIVILEGE]");
    }

    /** The mistake {@code writesUnchecked}. */
    @Test
    void a_reservation_needs_the_tables_of_the_last_good_look_but_freeing_does_not() throws Exception {
        createTable("orders");
        ReservationShelf shelf = writer(node("a"));
        assertThat(shelf.unmarkedNodes()).isEmpty();
        assertThat(shelf.reserve(ID, "", "one")).isTrue();

        createForeignTable();

        assertThatThrownBy(() -> shelf.reserve(ID, "one", "two")).hasMessageContaining("[PRIVILEGE]");
        assertThatThrownBy(() -> shelf.read(IDS)).hasMessageContaining("[PRIVILEGE]");
        assertThat(shelf.unmarkedNodes()).containsExactly("a");
        assertThatThrownBy(() -> shelf.reserve(ID, "one", "two")).hasMessageContaining("[PRIVILEGE]");
        assertThat(shelf.replace(ID, "one", "free")).isTrue();
    }

    @Test
    void a_write_follows_a_table_that_has_moved_since_the_last_one() throws Exception {
        createTable("orders");
        ReservationShelf shelf = writer(node("a"));
        assertThat(shelf.replace(ID, "", "one")).isTrue();

        database.execute("alter schema orders rename to moved");
        assertThat(shelf.replace(ID, "one", "two")).isTrue();

        database.execute("alter schema moved rename to oldest");
        createTable("moved");
        insert("moved", "two");
        assertThat(shelf.replace(ID, "two", "three")).isTrue();
        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "three"));
    }

    @Test
    void a_holder_keeps_its_key_when_a_neighbour_moves_in_and_reserves_again_after_a_settle() throws Exception {
        createTable("orders");
        ReservationShelf shelf = writer(node("a").lease(Nodes.LEASE));
        Hold hold = hold();

        createForeignTable();

        eventually(() -> shelf.unmarkedNodes().isEmpty() && shelf.reserve(ID, "", "one"));
        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "one"));
        assertConfirmed(hold);
    }

    @Test
    void a_mark_that_is_lost_between_two_sessions_costs_a_settle_too() throws Exception {
        ReservationShelf shelf = shelf(node(database.name));

        database.execute("create table highlander_jobs ()");
        database.nodes.terminate(database.name);

        eventually(() -> !shelf.unmarkedNodes().isEmpty());
        assertThatThrownBy(() -> shelf.read(IDS)).hasMessageContaining("[PRIVILEGE]");
    }

    @Test
    void a_holder_keeps_its_key_while_its_mark_follows_its_rights() throws Exception {
        ReservationShelf shelf = shelf(node("a").lease(Nodes.LEASE));
        Hold hold = hold();

        createForeignTable();
        insert("public", "one");
        eventually(() -> shelf.read(IDS).isEmpty());
        assertThat(shelf.unmarkedNodes()).containsExactly("a");

        database.execute("grant all on highlander_jobs to " + database.role);
        eventually(() -> shelf.unmarkedNodes().isEmpty());
        assertThat(shelf.read(IDS)).isEqualTo(Map.of(ID, "one"));
        assertConfirmed(hold);
    }

    @Test
    void an_urgent_node_does_not_wait_for_a_log_in_that_hangs() throws Exception {
        AtomicInteger logIns = new AtomicInteger();
        CountDownLatch over = new CountDownLatch(1);
        ReservationShelf shelf = shelf(connectedBy(() -> {
                    if (logIns.incrementAndGet() == 2) {
                        over.await();
                    }
                    return database.connect();
                })
                .lease(Nodes.LEASE));
        try {
            shelf.reconnectUrgently(true);
            database.nodes.terminate(database.name);

            eventually(() -> logIns.get() > 2 && shelf.unmarkedNodes().isEmpty());
        } finally {
            over.countDown();
        }
    }

    private PostgresLocks.Builder node(String name) {
        return database.nodes.builder(name).url(database.url()).lease(LONG);
    }

    private PostgresLocks.Builder connectedBy(Callable<Connection> connections) {
        return PostgresLocks.builder()
                .connections(connections)
                .namespace(database.nodes.namespace)
                .node(Node.named(database.name))
                .lease(LONG);
    }

    private ReservationShelf shelf(PostgresLocks.Builder builder) throws Exception {
        PostgresLocks locks = database.nodes.open(builder);
        Nodes.awaitReady(locks);
        return ReservationShelf.of(locks).orElseThrow();
    }

    /** With its second connection. */
    private ReservationShelf writer(PostgresLocks.Builder builder) throws Exception {
        ReservationShelf shelf = shelf(builder);
        assertThat(database.nodes.opened().jobRecords().absence()).isEmpty();
        return shelf;
    }

    private void createForeignTable() throws SQLException {
        database.execute(String.join(";", SideTables.JOBS.statements("public", List.of())));
    }

    /** On the latest node, and without a settle. */
    private Hold hold() throws Exception {
        Namespace namespace = database.nodes.namespace;
        database.execute("notify " + Channels.channel(namespace) + ", 'clean "
                + LockId.of(KEY, namespace).wire() + " 1'");
        claims.add(new Claims(database.nodes.opened(), KEY));
        return claims.get(0).awaitStartable();
    }

    private void assertConfirmed(Hold hold) {
        long before = hold.deadBy();
        eventually(() -> hold.deadBy() > before || claims.get(0).wasLost());
        assertThat(claims.get(0).wasLost()).isFalse();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Nodes.TIMEOUT)
                .ignoreException(LocksUnavailableException.class)
                .until(condition);
    }

    private void createTable(String schema) throws SQLException {
        database.execute("create schema if not exists \"" + schema + "\"; grant usage on schema \"" + schema + "\" to "
                + database.role + ";" + String.join(";", SideTables.JOBS.statements(schema, List.of(database.role))));
    }

    private void insert(String schema, String text) throws SQLException {
        database.execute("insert into " + SideTables.JOBS.in(schema).sql() + " values ('" + hash() + " keys', '" + ID
                + "', '" + text + "')");
    }

    private String hash() {
        return Channels.hash(database.nodes.namespace);
    }

    @Test
    void a_node_that_sees_the_changed_mark_of_another_finds_the_change_itself() throws Exception {
        createTable("orders");
        ReservationShelf holder = shelf(node("a"));
        ReservationShelf standby = shelf(node("b"));
        assertThat(holder.unmarkedNodes()).isEmpty();

        createForeignTable();
        assertThatThrownBy(() -> standby.read(IDS)).hasMessageContaining("[PRIVILEGE]");

        assertThat(holder.unmarkedNodes()).containsExactly("a");
    }
}

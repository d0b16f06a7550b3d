package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.internal.access.VisitorDirectory;
import dev.highlander.internal.shared.FormerTicks;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Notes;
import dev.highlander.postgres.internal.session.PoolRights;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SideTables;
import dev.highlander.postgres.internal.url.PoolSetup;
import dev.highlander.spi.Access;
import dev.highlander.spi.OutputStore;
import dev.highlander.spi.TermHistory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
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

/** The pool sets the schema orders and the role APP, of which LOGIN and NEXT are members. A node with a URL knows neither. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class PoolRightsTest {
    private static final String ID = UUID.randomUUID().toString();
    private static final Key KEY = Key.of("report");

    private OwnDatabase database;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
        execute("revoke create on schema public from public; create role APP; create schema orders authorization APP");
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    @ParameterizedTest
    @CsvSource({"inherit, false", "noinherit, false", "inherit, true", "noinherit, true"})
    void new_tables_follow_the_pool_and_serve_its_login_and_the_next_one(String inherits, boolean ledger)
            throws Exception {
        createLogins(inherits);
        JobRecords first = ready(withPool("LOGIN"), ledger).jobRecords();
        assertThat(first.replace(ID, "", "one")).isTrue();
        assertThat(outputs(first).replace(KEY, "", "1", new byte[1])).isTrue();

        for (PostgresLocks.Builder other : List.of(withUrl(), withPool("NEXT"))) {
            JobRecords records = ready(other, ledger).jobRecords();
            assertThat(records.readAll()).isEqualTo(Map.of(ID, "one"));
            assertThat(records.replace(ID, "one", "one")).isTrue();
            assertThat(outputs(records).version(KEY)).isEqualTo("1");
            assertThat(shelf(records).unmarkedNodes()).isEmpty();
        }
        assertThat(visit(withUrl(), JobRecords::readAll)).containsKey(ID);
        assertThat(tables()).hasSize(ledger ? 6 : 2).containsOnly(named("orders APP"));
        if (inherits.equals("inherit")) {
            execute("drop role LOGIN"); // fails if that role owns a table or has a grant
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, true", "false, true"})
    void tables_that_were_made_without_the_pool_stay_in_use(boolean hadLedger, boolean ledger) throws Exception {
        createLogins("noinherit");
        execute("grant create on schema public to LOGIN");
        assertThat(ready(withUrl(), hadLedger).jobRecords().replace(ID, "", "one"))
                .isTrue();
        database.nodes.closeLocks();

        assertThat(ready(withPool("LOGIN"), ledger).jobRecords().readAll()).containsKey(ID);
        assertThat(tables()).containsOnly(named("public LOGIN"));
    }

    @Test
    void the_name_of_a_schema_stays_text() throws Exception {
        String schema = "a$highlander$'\\b";
        createLogins("inherit");
        execute("alter schema orders rename to \"" + schema + "\"");
        HikariDataSource pool = pool(url("LOGIN"));
        pool.setSchema(schema);

        assertThat(ready(node().dataSource(pool), false).jobRecords().replace(ID, "", "one"))
                .isTrue();
    }

    @Test
    void a_table_that_the_login_can_use_comes_before_an_older_one_of_the_pool() throws Exception {
        createLogins("noinherit");
        createRecords("orders", "APP");
        createRecords("public", "LOGIN");

        assertThat(ready(withPool("LOGIN"), false).jobRecords().replace(ID, "", "one"))
                .isTrue();
        assertThat(ready(withUrl(), false).jobRecords().readAll()).containsKey(ID);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "orders LOGIN | revoke APP from LOGIN; grant all on schema orders to LOGIN",
                "orders LOGIN | alter schema orders owner to LOGIN",
                "public LOGIN | drop schema orders; drop role APP",
                "public LOGIN | drop schema orders; create schema orders; grant all on schema orders to APP",
                "public APP   | drop schema orders; grant create on schema public to APP"
            })
    void a_schema_or_role_that_would_not_serve_the_login_is_skipped(String expected, String sql) throws Exception {
        createLogins("noinherit");
        execute("grant create on schema public to LOGIN; " + sql);

        assertThat(ready(withPool("LOGIN"), false).jobRecords().absence()).isEmpty();
        assertThat(tables()).containsExactly(named(expected));
        assertThat(visit(withUrl(), JobRecords::absence)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_ledger_goes_to_its_named_schema_or_else_to_that_of_the_role(boolean isNamed) throws Exception {
        createLogins("noinherit");
        execute("create schema authorization APP");
        HikariDataSource pool = pool(url("LOGIN"));
        pool.setSchema(null);

        ready(
                isNamed
                        ? node().dataSource(pool).ledger("orders")
                        : node().dataSource(pool).ledger(),
                false);
        assertThat(tables()).hasSize(5).containsOnly(named(isNamed ? "orders APP" : "APP APP"));
    }

    @Test
    void tables_that_a_migration_has_granted_only_to_the_role_are_reached() throws Exception {
        createLogins("noinherit");
        execute(OwnDatabase.sqlOfOpenLedger(database.nodes.namespace, List.of("APP")));
        PostgresLocks node = ready(withPool("LOGIN"), true);
        Singleton singleton = database.nodes.start(node, KEY);
        long token = database.nodes.awaitStart().term().token();

        Notes notes = node.notes().orElseThrow();
        assertThat(notes.keep(ID, "one").toCompletableFuture().join()).isTrue();
        assertThat(notes.replace(ID, "one", "two").toCompletableFuture().join()).isTrue();
        assertThat(notes.load().toCompletableFuture().join()).contains(Map.of(ID, "two"));
        database.execute("insert into highlander_ticks values ('%s', '%s', 'daily() @daily', now(), %d, 'a')"
                .formatted(database.nodes.namespace.name(), KEY, token));
        assertThat(((FormerTicks) node.jobRecords()).begunUntil(KEY, "daily", "@daily UTC", token))
                .isPresent();
        assertThat(shelf(node.jobRecords()).replace(ID, "", "one")).isTrue();
        assertThat(shelf(node.jobRecords()).read(List.of(ID))).containsKey(ID);
        assertThat(((TermHistory) node.keyDirectory().orElseThrow()).terms(1).orElseThrow())
                .hasSize(1);
        assertThat(node.problems()).isEmpty();

        singleton.close();
        await().atMost(Nodes.TIMEOUT)
                .until(() -> database.ask("select how from " + database.ledger).contains("clean"));
    }

    @Test
    void a_session_has_the_rights_of_its_login_again_even_after_an_error() throws Exception {
        createLogins("noinherit");
        createRecords("orders", "APP");
        execute("grant NEXT to LOGIN; alter role LOGIN set role = NEXT");
        PoolRights pool = new PoolRights(new PoolSetup(named("APP"), List.of()), database.nodes.namespace);
        try (Connection on = DriverManager.getConnection(url("LOGIN"))) {
            assertThatThrownBy(() ->
                            pool.reach(on, SideTables.JOBS, () -> Query.texts(on, "select current_user::text::int")))
                    .hasMessageContaining(named("APP"));
            assertThat(Query.one(on, "select current_user")).isEqualTo(named("NEXT"));
        }
    }

    @Test
    void the_role_is_not_set_in_a_session_that_a_pooler_shares(@TempDir Path directory) throws Exception {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        createLogins("noinherit");
        createRecords("orders", "APP");
        execute("alter role current_user in database " + database.name + " set role = LOGIN");
        try (PgBouncer pooler = PgBouncer.start(database.nodes.server, "transaction", directory, Map.of())) {
            PostgresLocks.Builder visitor = node().dataSource(pool(pooler.url(database.name)));

            assertThatThrownBy(() -> visit(visitor, JobRecords::readAll)).hasMessageContaining("[POOLER");
        }
    }

    @Test
    void the_status_says_why_the_holder_can_not_write_a_record() throws Exception {
        createLogins("inherit");
        execute(OwnDatabase.sqlOfOpenLedger(database.nodes.namespace, List.of("APP")));
        PostgresLocks locks = ready(withUrl(), true);
        LockSettings admin =
                LockSettings.of(database.nodes.server.url(database.name)).namespace(locks.namespace());
        try (Highlander node = Highlander.with(locks).withoutShutdownHook().whenStuck(WhenStuck.REPORT)) {
            CountDownLatch ran = new CountDownLatch(1);
            node.schedule("report", Schedule.fixedRate(Duration.ofSeconds(1)), run -> ran.countDown());
            await().atMost(Nodes.TIMEOUT).until(() -> ran.getCount() == 0);
            execute("revoke all on highlander_jobs from APP");

            await().atMost(Nodes.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(
                                    JobStatus.allOf(admin).get(0).problem().orElse(""))
                            .contains(locks.node().name(), "[PRIVILEGE]"));
            execute("grant all on highlander_jobs to APP");
        }
    }

    private String named(String sql) {
        return sql.replace("APP", "app_" + database.name)
                .replace("LOGIN", database.role)
                .replace("NEXT", "next_" + database.name);
    }

    private void execute(String sql) throws SQLException {
        database.execute(named(sql));
    }

    private void createLogins(String inherits) throws SQLException {
        execute("alter role LOGIN " + inherits + "; create role NEXT login password 'x' " + inherits
                + "; grant APP to LOGIN, NEXT");
    }

    private void createRecords(String schema, String role) throws SQLException {
        execute(String.join(";", PostgresLedger.jobRecords(schema, List.of(role))));
    }

    private String url(String login) {
        return database.url().jdbcUrl() + "?password=x&user=" + named(login);
    }

    /** The pool is closed, so that an attempt to take a connection from it would fail. */
    private HikariDataSource pool(String url) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setSchema("orders");
            pool.setConnectionInitSql(named("set role APP"));
            return pool;
        }
    }

    private PostgresLocks.Builder node() {
        return PostgresLocks.builder().namespace(database.nodes.namespace).lease(Nodes.LEASE);
    }

    private PostgresLocks.Builder withPool(String login) {
        return node().dataSource(pool(url(login)));
    }

    private static <T> T visit(PostgresLocks.Builder visitor, Function<JobRecords, T> work)
            throws InterruptedException {
        try (Access access = ((VisitorDirectory) visitor.keyDirectory()).visit()) {
            return access.withJobRecords(work);
        }
    }

    private PostgresLocks.Builder withUrl() {
        return node().url(database.url());
    }

    private PostgresLocks ready(PostgresLocks.Builder node, boolean ledger) throws Exception {
        PostgresLocks locks = database.nodes.open(ledger ? node.ledger() : node);
        Nodes.awaitReady(locks);
        return locks;
    }

    private List<String> tables() throws SQLException {
        return database.ask("select schemaname || ' ' || tableowner from pg_tables where tablename like 'highlander%'");
    }

    private static OutputStore outputs(JobRecords records) {
        return OutputStore.beside(records).orElseThrow();
    }

    private static ReservationShelf shelf(JobRecords records) {
        return ((ReservationShelf.Source) records).reservations();
    }
}

package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.access.OptionalRecords;
import dev.highlander.internal.shared.BatchedWrites;
import dev.highlander.internal.shared.BatchedWrites.Change;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.PoolRights;
import dev.highlander.postgres.internal.session.SideTables;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.spi.OutputStore;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The table of job records: its place, its creation, and the message of a node that can't use it. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class JobTableTest {
    private static final String ID = UUID.randomUUID().toString();

    private OwnDatabase database;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    @Test
    void a_batch_writes_only_the_records_that_are_as_expected() throws Exception {
        mayCreateIn("public");
        String other = UUID.randomUUID().toString();
        try (Locks locks = service(settings()).open(settings())) {
            JobRecords records = locks.jobRecords();
            BatchedWrites batch = (BatchedWrites) records;
            assertThat(records.absence()).isEmpty();
            assertThat(records.replace(ID, "", "a;1") && records.replace(other, "", "b;1"))
                    .isTrue();

            assertThat(batch.replaceAll(List.of(new Change(ID, "a;1", "a;%2"), new Change(other, "b;1", "b;'2"))))
                    .isTrue();
            assertThat(batch.replaceAll(List.of(new Change(ID, "b;'2", "wrong"), new Change(other, "b;'2", "b;3"))))
                    .isFalse();

            assertThat(records.readAll()).isEqualTo(Map.of(ID, "a;%2", other, "b;3"));
        }
    }

    @Test
    void readers_and_a_node_that_opts_out_make_no_table_and_the_first_use_does() throws Exception {
        mayCreateIn("public");
        LockSettings settings = settings();
        try (Locks locks = service(settings.set("job-records", "false")).open(settings)) {
            assertThat(locks.jobRecords().absence()).map(Problem::code).contains("JOBS_NOT_STORED");
        }
        assertThat(visit(service(settings), JobRecords::absence)).isPresent();
        try (Highlander node = Highlander.connect(settings).withoutShutdownHook()) {
            node.run("relay", term -> Thread.sleep(Long.MAX_VALUE));
            assertThat(node.history()).isEmpty();
            assertThat(schemas()).isEmpty();
            assertThat(secondConnections()).isEmpty();

            assertThat(node.locks().jobRecords().absence()).isEmpty();
        }
        assertThat(schemas()).containsExactly("public");
    }

    @ParameterizedTest
    @CsvSource({
        "JOBS_MISSING,     revoke create on schema public from ROLE",
        "PRIVILEGE,        revoke select on pg_publication from public",
        "CONNECTION_LIMIT, alter role ROLE connection limit 99",
        "CONNECTION_LIMIT, alter database NAME connection limit 99",
        "TABLE_PUBLISHED,  create publication p for all tables",
        "TABLE_PUBLISHED,  create publication p for tables in schema public"
    })
    void the_default_stores_nothing_where_that_could_do_harm(String code, String sql) throws Exception {
        assumeTrue(!sql.contains("in schema")
                || !database.ask("show server_version").get(0).startsWith("14"));
        database.execute("revoke create on schema public from public");
        mayCreateIn("public");
        database.execute(sql.replace("ROLE", database.role).replace("NAME", database.name));
        JobRecords records = ready(node()).jobRecords();

        assertThat(records.absence()).map(Problem::code).contains(code);
        if (code.equals("CONNECTION_LIMIT")) { // each front end has its own words for this setting
            assertThat(records.absence().orElseThrow().remedy()).contains("jobRecords()");
        }
        assertThatThrownBy(() -> OutputStore.beside(records).orElseThrow().version(Key.of("backup")))
                .isInstanceOf(LocksUnavailableException.class);
        assertThat(schemas()).isEmpty();
        assertThat(secondConnections()).isEmpty();

        mayCreateIn("public");
        assertThat(records(node()).absence()).as("on request").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"alter role ROLE connection limit 100", "alter database NAME connection limit 100"})
    void a_generous_connection_limit_is_ignored(String sql) throws Exception {
        mayCreateIn("public");
        database.execute(sql.replace("ROLE", database.role).replace("NAME", database.name));

        assertThat(ready(node()).jobRecords().absence()).isEmpty();
    }

    /** The old node stores no records, so it needs no second connection. */
    @Test
    void in_a_rollout_with_full_pools_ticks_wait_for_the_second_connection_and_none_is_repeated() throws Exception {
        List<Connection> pools = new ArrayList<>();
        List<Instant> ticks = new CopyOnWriteArrayList<>();
        JobSpec job = JobSpec.of("report", Schedule.fixedRate(Duration.ofSeconds(1)), run -> ticks.add(run.tick()));
        try (PostgresServer server = PostgresServer.builder()
                        .major(18)
                        .setting("max_connections", "120")
                        .start();
                Nodes nodes = new Nodes(server)) {
            nodes.execute("create role app login password 'x' connection limit 100; grant all on schema public to app");
            String url = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?user=app&password=x";
            try (Highlander old = quiet(ready(nodes.builder("old").url(url).jobRecords(false)));
                    Highlander next = quiet(ready(nodes.builder("new").url(url)))) {
                Singleton first = old.schedule(job);
                while (pools.size() < 98) {
                    pools.add(DriverManager.getConnection(url));
                }
                awaitSuccess(old);
                Singleton second = next.schedule(job);

                first.close();
                int before = ticks.size();
                assertThat(second.awaitRunning(Nodes.TIMEOUT)).isTrue();
                soon().until(() -> next.jobs().get(0).problem().orElse("").contains("[TOO_MANY_CONNECTIONS]"));
                assertThat(ticks).hasSize(before);

                old.locks().close();
                soon().until(() -> ticks.size() > before && next.jobs().get(0).stored());
                assertThat(ticks).doesNotHaveDuplicates();
            } finally {
                for (Connection each : pools) {
                    each.close();
                }
            }
        }
    }

    @Test
    void a_node_that_gets_no_second_connection_names_the_way_out() throws Exception {
        mayCreateIn("public");
        JobRecords denied = ready(node()).jobRecords();
        database.execute("alter role " + database.role + " nologin");

        assertThatThrownBy(denied::absence).hasMessageContainingAll("second connection", "job-records=false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alter role ROLE connection limit 9", "revoke select on pg_roles from public"})
    void stored_records_are_used_where_the_default_would_store_none(String sql) throws Exception {
        mayCreateIn("older", "newer");
        create("older");
        create("newer", database.role);
        assertThat(ready(node()).jobRecords().replace(ID, "", "one")).isTrue();
        create("older", database.role);
        database.execute(sql.replace("ROLE", database.role));

        PostgresLocks locks = ready(node());
        assertThat(OptionalRecords.of(locks).orElseThrow().ifPresent().readAll())
                .containsKey(ID);
        assertThat(locks.jobRecords().absence()).isEmpty();
        assertThat(ready(node().namespace(new Namespace("other"))).jobRecords().absence())
                .isPresent();

        database.execute("revoke update on newer.highlander_jobs from " + database.role);
        assertThat(ready(node()).jobRecords().absence()).isPresent();
    }

    @Test
    void once_a_row_was_locked_no_write_waits_long_for_a_lock() throws Exception {
        create("public", database.role);
        PostgresLocks locks = ready(node());
        JobRecords records = locks.jobRecords();
        assertThat(records.replace(ID, "", "one")).isTrue();
        database.execute("create function waits() returns trigger language plpgsql as $$ begin"
                + " new.record = current_setting('lock_timeout'); return new; end $$;"
                + " create trigger waits before insert on highlander_jobs for each row execute function waits()");
        String job = UUID.randomUUID().toString();
        String key = UUID.randomUUID().toString();

        database.execute("begin; select from highlander_jobs for update");
        assertThatThrownBy(() -> records.replace(ID, "one", "two")).hasMessageContaining("[LEDGER_LOCKED]");
        assertThat(records.replace(job, "", "any")).isTrue();
        assertThat(ReservationShelf.of(locks).orElseThrow().replace(key, "", "any"))
                .isTrue();
        database.execute("commit");

        assertThat(database.ask("select record from highlander_jobs where record <> 'one'"))
                .containsExactly("10ms", "10ms");
    }

    @Test
    void neither_a_locked_table_nor_a_reached_limit_proves_that_nothing_is_stored() throws Exception {
        create("public", database.role);
        assertThat(OptionalRecords.of(ready(node())).orElseThrow().pauses().replace(ID, "", "one"))
                .isTrue();
        JobRecords records = ready(node()).jobRecords();
        database.execute("alter role " + database.role + " connection limit 1");

        database.execute("begin; lock table highlander_jobs");
        assertThatThrownBy(records::absence).hasMessageContaining("[LEDGER_LOCKED]");
        database.execute("commit");
        assertThatThrownBy(records::absence).hasMessageContaining("[TOO_MANY_CONNECTIONS]");

        database.execute("alter role " + database.role + " connection limit 9");
        assertThat(records.absence()).isEmpty();
    }

    @Test
    void only_an_agent_uses_an_empty_table_under_a_connection_limit() throws Exception {
        create("public", database.role);
        database.execute("create publication p for all tables; alter role " + database.role + " connection limit 9");
        PostgresLocks locks = ready(node());
        assertThat(locks.jobRecords().absence()).map(Problem::code).contains("CONNECTION_LIMIT");

        OptionalRecords.of(locks).orElseThrow().belongToAgent();
        assertThat(locks.jobRecords().absence()).isEmpty();
    }

    @Test
    void a_second_application_runs_without_records_until_it_gets_the_table_that_it_is_advised() throws Exception {
        try (Highlander owner =
                scheduling(database.nodes.builder("owner").url(database.nodes.server.url(database.name)), "prices")) {
            soon().until(() -> owner.jobs().get(0).stored());
            try (Highlander other = scheduling(node(), "report")) {
                awaitSuccess(other);
                assertThat(other.jobs().get(0).stored()).isFalse();
                assertThat(other.jobs().get(0).problem().orElseThrow())
                        .contains("grant select", "schema --job-records");
                assertThat(secondConnections()).isEmpty();

                mayCreateIn("billing");
                create("billing", database.role);
                soon().until(() -> !database.ask(
                                "select record from billing.highlander_jobs where record like 'job report %'")
                        .isEmpty());
            }
        }
    }

    @Test
    void a_pause_and_its_end_outlast_a_restart_and_no_reader_of_jobs_sees_them() throws Exception {
        mayCreateIn("public");
        String copies = "select record from highlander_jobs where namespace like '% pauses'";
        Highlander first = scheduling(node(), "report");
        try (first) {
            soon().until(
                            () -> first.request(Request.pause("report").force()),
                            receipt -> receipt.succeeded() && receipt.warnings().isEmpty());
            assertThat(database.ask(copies)).hasSize(1);
            assertThat(first.locks().jobRecords().readAll().values()).noneMatch(text -> text.contains("standstill"));
        }
        first.locks().close();
        try (Highlander second = scheduling(node(), "report")) {
            soon().until(() -> second.status().standstills().size() == 1);
            assertThat(second.jobs().get(0).counts()).isEmpty();
            var _ = second.request(Request.resume("report").force());
            soon().until(() -> database.ask(copies).isEmpty());
        }
    }

    @Test
    void a_node_that_cannot_read_the_pauses_says_so_and_takes_keys() throws Exception {
        create("public", database.role);
        database.execute("alter table highlander_jobs rename record to damaged");
        try (Highlander node = scheduling(node(), "report")) {
            assertThat(node.singletons().get(0).awaitRunning(Duration.ofMinutes(1)))
                    .isTrue();
            soon().untilAsserted(() ->
                    assertThat(node.locks().problems()).map(Problem::code).contains("PAUSES_NOT_STORED"));
            database.execute("alter table highlander_jobs rename damaged to record");
            awaitSuccess(node);
            soon().untilAsserted(() ->
                    assertThat(node.locks().problems()).map(Problem::code).doesNotContain("PAUSES_NOT_STORED"));
        }
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(1));
    }

    private static void awaitSuccess(Highlander node) {
        soon().until(() -> node.jobs().get(0).lastSuccess().isPresent());
    }

    private PostgresLocks ready(PostgresLocks.Builder node) throws Exception {
        PostgresLocks locks = database.nodes.open(node.lease(Lease.DEFAULT));
        Nodes.awaitReady(locks);
        return locks;
    }

    private static Highlander quiet(Locks locks) {
        return Highlander.with(locks).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
    }

    private Highlander scheduling(PostgresLocks.Builder builder, String job) throws Exception {
        Highlander node = quiet(ready(builder));
        node.schedule(JobSpec.of(job, Schedule.fixedRate(Duration.ofSeconds(1)), run -> {}));
        return node;
    }

    private List<String> secondConnections() throws SQLException {
        return database.ask(
                "select pid from pg_stat_activity where application_name like 'highlander-jobs _%' and usename = '"
                        + database.role + "'");
    }

    @Test
    void nodes_with_different_search_paths_make_one_table_at_once() throws Exception {
        mayCreateIn("one", "two", "three");
        List<JobRecords> all = Stream.of("one", "two", "three").map(this::in).toList();

        List<CompletableFuture<Boolean>> writes = all.stream()
                .map(each -> CompletableFuture.supplyAsync(
                        () -> each.replace(ID, "", "first"), work -> new Thread(work).start()))
                .toList();

        assertThat(writes.stream().map(CompletableFuture::join)).containsExactlyInAnyOrder(true, false, false);
        assertThat(schemas()).hasSize(1);
    }

    @Test
    void with_a_ledger_the_table_is_made_beside_it_when_a_node_connects() throws Exception {
        mayCreateIn("public", "ops");
        PostgresLocks locks = database.nodes.open(database.builder("a").ledger("ops"));
        Nodes.awaitReady(locks);
        assertThat(schemas()).containsExactly("ops");

        database.execute("drop table ops.highlander_jobs");
        assertThat(locks.jobRecords().replace(ID, "", "one")).isTrue();
        assertThat(schemas()).containsExactly("ops");
    }

    @Test
    void a_call_before_the_ledger_exists_makes_no_table_elsewhere() throws Exception {
        mayCreateIn("public");
        JobRecords records =
                database.nodes.open(database.builder("a").ledger("ops")).jobRecords();

        assertThatThrownBy(records::absence).hasMessageContaining("no ledger yet");
        assertThat(schemas()).isEmpty();
    }

    @Test
    void of_two_tables_a_namespace_keeps_the_one_with_its_records() throws Exception {
        mayCreateIn("older", "newer");
        create("older");
        create("newer", database.role);
        assertThat(in("older").replace(ID, "", "one")).isTrue();

        create("older", database.role);

        assertThat(in("older").readAll()).isEqualTo(Map.of(ID, "one"));
        assertThat(records(node().namespace(new Namespace("other"))).readAll()).isEmpty();
    }

    @Test
    void a_table_off_the_search_path_is_used_with_a_warning_unless_it_is_granted_by_name() throws Exception {
        String schema = "of_" + database.name;
        mayCreateIn(schema);
        create(schema);
        database.execute("grant all on " + schema + ".highlander_jobs to public");
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("dev.highlander.postgres");
        Handler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                if (line.getMessage().contains(schema + ".highlander_jobs")) {
                    warnings.add(line.getMessage());
                }
            }
        };
        log.addHandler(handler);
        try {
            assertThat(records(node()).replace(ID, "", "one")).isTrue();
            assertThat(in(schema).readAll()).containsKey(ID);
            create(schema, database.role);
            assertThat(records(node()).readAll()).containsKey(ID);
        } finally {
            log.removeHandler(handler);
        }

        assertThat(warnings).singleElement().asString().contains("[TABLE_OWNER]");
    }

    @Test
    void each_absence_names_the_statements_that_end_it() throws Exception {
        JobRecords records = records(node());
        remedy(records, "There is no table public.highlander_jobs");
        assertThat(records.replace(ID, "", "one")).isTrue();

        database.execute("revoke update on highlander_jobs from " + database.role);
        assertThatThrownBy(() -> records.replace(ID, "one", "two"))
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("grant select, insert, update, delete");
        remedy(records, "may not change");

        database.execute("alter table highlander_jobs enable row level security");
        assertThatThrownBy(records::readAll).hasMessageContaining("Row-level security");
        remedy(records, "Row-level security");

        assertThat(records.readAll()).isEqualTo(Map.of(ID, "one"));
    }

    @Test
    void a_table_that_is_dropped_in_use_is_made_again() throws Exception {
        mayCreateIn("public");
        JobRecords records = records(node());
        assertThat(records.replace(ID, "", "one")).isTrue();

        database.execute("drop table highlander_jobs");

        assertThat(records.replace(ID, "one", "two")).isFalse();
        assertThat(records.replace(ID, "", "two")).isTrue();
    }

    @ParameterizedTest(name = "ledger: {0}")
    @ValueSource(booleans = {false, true})
    void an_emptied_schema_gets_no_table_until_the_application_has_one_again(boolean hasLedger) throws Exception {
        mayCreateIn("public");
        database.execute("create table orders ()");
        PostgresLocks locks = ready((hasLedger ? node().ledger() : node()).node(Node.named(database.name)));
        JobRecords records = locks.jobRecords();
        OutputStore outputs = OutputStore.beside(records).orElseThrow();
        assertThat(records.replace(ID, "", "one")).isTrue();
        String tables = "select tablename from pg_tables where schemaname = 'public'";

        database.execute("drop table " + String.join(", ", database.ask(tables)));

        assertThatThrownBy(records::absence).hasMessageContaining(hasLedger ? "[LEDGER_MISSING]" : "[SCHEMA_EMPTIED]");
        assertThatThrownBy(() -> outputs.version(Key.of("backup"))).isInstanceOf(LocksUnavailableException.class);
        if (hasLedger) {
            try (Connection late = database.connect()) { // as a request does that has found the ledger just before
                SideTables.complete(late, new LedgerTable("public", database.ledger), PoolRights.NONE, 1000);
            }
            assertThat(database.ask(tables)).isEmpty();
            database.nodes.terminate(database.name);
            soon().untilAsserted(() ->
                    assertThat(locks.problems()).map(Problem::code).contains("SCHEMA_EMPTIED"));
        }
        assertThat(database.ask(tables)).isEmpty();

        database.execute("create table flyway_schema_history ()");
        soon().ignoreException(LocksUnavailableException.class).until(() -> records.replace(ID, "", "two"));
        assertThat(outputs.version(Key.of("backup"))).isEmpty();
    }

    @Test
    void a_table_from_another_schema_is_not_made_again_in_the_emptied_schema_of_the_application() throws Exception {
        mayCreateIn("public", "ops");
        database.execute("create table orders ()");
        create("ops", database.role);
        JobRecords records = records(node());
        assertThat(records.absence()).isEmpty();

        database.execute("drop schema ops cascade; drop table orders");

        assertThatThrownBy(records::absence).hasMessageContaining("[SCHEMA_EMPTIED]");
    }

    @Test
    void a_visitor_reads_with_the_right_to_read_and_writes_with_the_right_to_write() throws Exception {
        create("public", database.role);
        LockService service = service(settings());
        assertThat(JobTableTest.<Boolean>visit(service, records -> records.replace(ID, "", "one")))
                .isTrue();

        database.execute("revoke insert, update, delete on highlander_jobs from " + database.role);

        assertThat(visit(service, JobRecords::readAll)).isEqualTo(Map.of(ID, "one"));
        assertThatThrownBy(() -> visit(service, records -> records.replace(ID, "one", "")))
                .hasMessageContaining("grant select, insert, update, delete");
    }

    @Test
    void the_owner_of_the_database_can_read_a_new_table_in_public_and_grant_it() throws Exception {
        String owner = "migrator_" + database.name;
        database.execute("create role " + owner + "; alter database " + database.name + " owner to " + owner);
        mayCreateIn("public");
        try (Locks locks = service(settings()).open(settings())) {
            soon().ignoreExceptions().until(() -> locks.jobRecords().absence().isEmpty());
        }

        assertThat(database.ask("select has_table_privilege('" + owner
                        + "', 'highlander_jobs', 'select with grant option')::text"))
                .containsExactly("true");
    }

    @Test
    void the_table_of_output_comes_with_the_first_write_and_lacks_the_grants_of_the_ledger() throws Exception {
        mayCreateIn("public", "ops");
        PostgresLocks locks = database.nodes.open(database.builder("a").ledger("ops"));
        Nodes.awaitReady(locks);
        database.execute("grant select on all tables in schema ops to public");
        OutputStore outputs = OutputStore.beside(locks.jobRecords()).orElseThrow();
        String rights =
                "select schemaname || ' ' || has_table_privilege('public', schemaname || '.' || tablename, 'select')"
                        + " from pg_tables where tablename = 'highlander_outputs'";

        assertThat(locks.jobRecords().replace(ID, "", "one")).isTrue();
        outputs.remove(Key.of("backup"));
        outputs.retain(List.of());
        assertThat(outputs.read(Key.of("backup"))).isEmpty();
        assertThat(database.ask(rights)).isEmpty();

        assertThat(outputs.replace(Key.of("backup"), "", "1-a", new byte[1])).isTrue();
        assertThat(database.ask(rights)).containsExactly("ops false");
    }

    @Test
    void output_expires_unless_it_is_retained() throws Exception {
        mayCreateIn("public");
        OutputStore outputs = OutputStore.beside(records(node())).orElseThrow();
        assertThat(outputs.replace(Key.of("kept"), "", "1-a", new byte[1])).isTrue();
        assertThat(outputs.replace(Key.of("removed"), "", "1-b", new byte[1])).isTrue();
        String versions = "select version from highlander_outputs order by 1";

        database.execute("update highlander_outputs set retained = retained - interval '29 days'");
        outputs.retain(List.of(Key.of("kept")));
        assertThat(database.ask(versions)).containsExactly("1-a", "1-b");
        database.execute("update highlander_outputs set retained = retained - interval '2 days'");
        outputs.retain(List.of());
        assertThat(database.ask(versions)).containsExactly("1-a");
    }

    private void remedy(JobRecords records, String what) throws SQLException {
        Problem problem = records.absence().orElseThrow();
        assertThat(problem.what()).contains(what);
        database.execute(problem.remedy().replaceFirst(".*? execute: (.*)\\.", "$1"));
        assertThat(records.absence()).isEmpty();
    }

    private LockSettings settings() {
        return LockSettings.of(database.url().jdbcUrl())
                .namespace(database.nodes.namespace)
                .set("user", database.role)
                .set("password", "x");
    }

    private static <T> T visit(LockService service, Function<JobRecords, T> work) throws InterruptedException {
        try (Access access = service.visit()) {
            return access.withJobRecords(work);
        }
    }

    private static LockService service(LockSettings settings) {
        LockServices services = LockServices.of(Context.PLAIN);
        return services.configure(services.provider(settings.url()), settings);
    }

    private PostgresLocks.Builder node() {
        return database.nodes.builder("a").url(database.url());
    }

    private JobRecords records(PostgresLocks.Builder node) {
        return database.nodes.open(node.jobRecords()).jobRecords();
    }

    private JobRecords in(String searchPath) {
        Properties driver = new Properties();
        driver.setProperty("currentSchema", searchPath);
        return records(node().properties(driver));
    }

    private void create(String schema, String... roles) throws SQLException {
        database.execute(String.join(";", PostgresLedger.jobRecords(schema, List.of(roles))));
    }

    private void mayCreateIn(String... schemas) throws SQLException {
        for (String schema : schemas) {
            database.execute("create schema if not exists %s; grant all on schema %s to %s"
                    .formatted(schema, schema, database.role));
        }
    }

    private List<String> schemas() throws SQLException {
        return database.ask("select schemaname from pg_tables where tablename = 'highlander_jobs'");
    }

    @Test
    void a_neighbour_does_not_take_the_place_of_a_table_that_its_owner_has_dropped() throws Exception {
        mayCreateIn("public");
        create("public");
        JobRecords records = ready(node()).jobRecords();
        assertThat(records.absence()).isPresent();

        database.execute("drop table highlander_jobs");

        assertThat(records.absence()).map(Problem::code).contains("JOBS_MISSING");
    }
}

package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.spring.ClusterSingleton;
import java.io.File;
import java.io.StringReader;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.file.filters.FileSystemPersistentAcceptOnceFileListFilter;
import org.springframework.integration.metadata.SimpleMetadataStore;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.ReflectionUtils;

/** The strict fence: its marks, and the clearing before the first statement of a term. */
@Tag("thorough")
class FenceTest extends FenceFixture {
    /** A transaction has the marks of its connection, its term, its work and its key. */
    private static final String MARKS =
            "select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()";

    @ParameterizedTest
    @ValueSource(
            classes = {
                HikariDataSource.class,
                org.apache.tomcat.jdbc.pool.DataSource.class,
                BasicDataSource.class,
                ComboPooledDataSource.class,
                PGSimpleDataSource.class
            })
    void an_earlier_transaction_neither_blocks_the_successor_nor_commits(Class<? extends DataSource> type)
            throws Exception {
        assertFences(TermDataSource.fenced(pool(type, url)));
    }

    /** Nodes of different versions must find each other's transactions, so these numbers and the kind of lock never change. */
    @Test
    void the_fence_takes_and_finds_the_marks_in_their_promised_format() throws Exception {
        Connection released = transaction(
                pool(url), "select pg_advisory_xact_lock_shared(7), pg_advisory_xact_lock_shared(3386074310223448364)");

        Connection own = next.begin(fenced(url), BILL);

        assertThat(released.isValid(60)).isFalse();
        String sharedOnOneNumber = MARKS + " and mode = 'ShareLock' and objsubid = 1";
        assertThat(ask(own, sharedOnOneNumber)).isEqualTo("4");
        assertThat(ask(own, sharedOnOneNumber + " and classid = 788381861 and objid = 468830508"))
                .isEqualTo("1");
    }

    /** From 42.7.13 on, the driver stays in autocommit mode during such a transaction. */
    @Test
    void a_transaction_of_jta_is_fenced_after_its_work_has_closed_the_connection() throws Exception {
        PGXADataSource driver = new PGXADataSource();
        driver.setUrl(url);
        XAConnection branch = driver.getXAConnection();
        opened.push(branch::close);
        Connection enlisted = branch.getConnection();
        branch.getXAResource().start(new Branch(), XAResource.TMNOFLAGS);
        DataSource source = TermDataSource.fenced(new SingleConnectionDataSource(enlisted, true));
        old.asLoop(() -> new JdbcTemplate(source).update(BILL));

        next.begin(fenced(url), BILL).commit();

        assertThat(enlisted.isValid(60)).isFalse();
        assertThat(bills()).isOne();
    }

    private static final class Branch implements Xid {
        @Override
        public int getFormatId() {
            return 1;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    @Test
    void the_fence_holds_through_other_term_data_sources() throws Exception {
        assertFences(TermDataSource.ofPool(new DelegatingDataSource(fenced(url))));
    }

    @Test
    void the_fence_holds_through_pgbouncer_in_transaction_mode(@TempDir Path folder) throws Exception {
        assumeTrue(PgBouncer.isInstalled(), PgBouncer.missing());
        PgBouncer pooler = PgBouncer.start(server, "transaction", folder, Map.of());
        opened.push(pooler);
        DataSource pool = fenced(url.replace(":" + server.port(), ":" + pooler.port()) + "&prepareThreshold=0");

        assertFences(pool);
        assertKeepsTransactionSettings(pool);
    }

    @Test
    void the_switch_fences_a_handler_on_a_bean() throws Exception {
        Connection left = old.begin(fenced(url), BILL);

        startWithSwitch(Invoices.class);

        soon().until(() -> bills() == 1);
        assertThat(left.isValid(60)).isFalse();
    }

    @Test
    void a_poll_whose_commit_is_refused_gives_its_file_back(@TempDir Path folder) throws Exception {
        Path file = Files.createFile(folder.resolve("order"));

        WakesBeforeCommit poller =
                startWithSwitch(WakesBeforeCommit.class, "folder=" + folder).getBean(WakesBeforeCommit.class);

        assertThat(poller.forgotten.get(2, TimeUnit.MINUTES)).isEqualTo(file.toString());
        assertThat(bills()).isZero();
    }

    private ConfigurableApplicationContext startWithSwitch(Class<?> flow, String... properties) {
        ConfigurableApplicationContext started = withSwitch(
                        ListenerContract.Application.class, SilentDatabase.Beans.class, flow)
                .properties("database=" + url)
                .properties(properties)
                .run();
        opened.push(started);
        return started;
    }

    static class WakesBeforeCommit {
        final CompletableFuture<String> forgotten = new CompletableFuture<>();

        @Bean
        @ClusterSingleton("billing")
        IntegrationFlow billing(@Value("${folder}") File folder, DataSource pool, Highlander node) {
            SimpleMetadataStore shared = new SimpleMetadataStore() {
                @Override
                public String remove(String key) {
                    forgotten.complete(key);
                    return super.remove(key);
                }
            };
            var files = org.springframework.integration.file.dsl.Files.inboundAdapter(folder)
                    .filter(new FileSystemPersistentAcceptOnceFileListFilter(shared, ""));
            var poller = Pollers.fixedDelay(Duration.ofHours(1)).transactional(new DataSourceTransactionManager(pool));
            return IntegrationFlow.from(files, source -> source.poller(poller))
                    .handle(order -> {
                        new JdbcTemplate(pool).update(BILL);
                        // Only the fence's check fails, because an overdue hold could halt the JVM of the tests.
                        Term term = soon().until(
                                        () -> node.singletons().stream()
                                                .flatMap(each -> each.term().stream())
                                                .findAny(),
                                        Optional::isPresent)
                                .orElseThrow();
                        Method end = ReflectionUtils.findMethod(TermFence.class, "end");
                        ReflectionUtils.makeAccessible(end);
                        ReflectionUtils.invokeMethod(end, TermFence.of(term).orElseThrow());
                    })
                    .get();
        }
    }

    static class Invoices {
        @Bean
        @ClusterSingleton("billing")
        IntegrationFlow billing(DataSource pool) {
            return IntegrationFlow.fromSupplier(
                            () -> "order", source -> source.poller(Pollers.fixedDelay(Duration.ofHours(1))))
                    .handle(order -> new JdbcTemplate(pool).update(BILL))
                    .get();
        }
    }

    @Test
    void each_database_behind_a_router_is_cleared() throws Exception {
        String otherUrl = newDatabase();
        List<Connection> left = List.of(old.begin(fenced(url), BILL), old.begin(fenced(otherUrl), BILL));
        DelegatingDataSource router = new DelegatingDataSource();
        DataSource routed = TermDataSource.fenced(router);

        for (String each : List.of(url, otherUrl)) {
            router.setTargetDataSource(pool(each));
            next.begin(routed, "lock orders", BILL).commit();
        }

        assertThat(left).allSatisfy(each -> assertThat(each.isValid(60)).isFalse());
    }

    @Test
    void innocent_sessions_go_on() throws Exception {
        Connection returned = old.begin(fenced(url), BILL);
        returned.commit();
        Connection reused = returned.unwrap(Connection.class);
        ask(reused, "select 1");
        List<Connection> innocent = List.of(
                reused,
                transaction(fenced(url), "select 1"),
                next.begin(fenced(url), "select 1"),
                new Holder("staging", "billing").begin(fenced(url), "select 1"),
                new Holder("shop", "mail").begin(fenced(url), "select 1"));

        next.begin(fenced(url), BILL).commit();

        assertThat(innocent).allSatisfy(each -> assertThat(each.isValid(60)).isTrue());
    }

    @Test
    void a_replica_is_not_cleared() throws Exception {
        PostgresServer replica =
                PostgresServer.builder().major(18).standbyOf(server).start();
        opened.push(replica);
        Connection left = old.begin(fenced(replica.url()), "select 1");

        next.begin(fenced(replica.url()), "select 1").commit();

        assertThat(left.isValid(60)).isTrue();
    }

    @Test
    void a_woken_term_ends_no_transaction_of_its_successor() throws Exception {
        old.endTrust();
        Connection working = next.begin(fenced(url), BILL);

        assertThatThrownBy(() -> old.asHandler(() -> transaction(fenced(url), "select 1")))
                .hasFieldOrPropertyWithValue("SQLState", "08003");

        working.commit();
        assertThat(bills()).isOne();
        assertThat(old.hasKeptMessage).isTrue();
    }

    @Test
    void a_transaction_is_refused_if_the_trust_ends_while_it_is_marked() throws Exception {
        Connection delay = transaction(
                pool(url),
                "select pg_advisory_xact_lock("
                        + old.fence().marks(true).ofStrictKey().orElseThrow() + ")");
        DataSource pool = fenced(url);
        Future<Connection> late = inBackground(() -> old.asHandler(() -> transaction(pool, BILL)));
        awaitWait("advisory");

        old.endTrust();
        delay.commit();

        assertThatThrownBy(() -> late.get(2, TimeUnit.MINUTES))
                .cause()
                .hasFieldOrPropertyWithValue("SQLState", "08003");
        assertThat(old.hasKeptMessage).isTrue();
    }

    @Test
    void a_woken_handler_commits_nothing_even_if_it_wrote_by_copy() throws Exception {
        old.asHandler(() -> {
            Connection connection = transaction(fenced(url));
            connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn("copy orders from stdin", new StringReader("1\n"));
            old.endTrust();
            assertThatThrownBy(connection::commit).hasFieldOrPropertyWithValue("SQLState", "08003");
            return assertThatThrownBy(() -> connection.setAutoCommit(true)).isInstanceOf(SQLException.class);
        });

        assertThat(bills()).isZero();
    }

    @Test
    void a_woken_handler_rolls_back_without_an_error_although_its_session_is_ended() throws Exception {
        old.asHandler(() -> {
            Connection left = transaction(fenced(url), BILL);
            old.endTrust();
            next.begin(fenced(url), BILL).commit();
            left.rollback();
            return assertThatThrownBy(left::commit).hasFieldOrPropertyWithValue("SQLState", "08003");
        });

        assertThat(bills()).isOne();
        assertThat(old.hasKeptMessage).isTrue();
    }

    @Test
    void without_the_permission_the_work_waits_and_says_so() throws Exception {
        judge.execute("create role clerk login password 'clerk'; grant all on orders to clerk");
        Connection left = old.begin(fenced(url), "select 1");
        DataSource pool = fenced(url + "&user=clerk&password=clerk");

        Future<Connection> work = inBackground(() -> next.begin(pool, BILL));

        soon().until(() -> next.fence().whyBlocked().isPresent());
        assertThat(work).isNotDone();
        left.rollback();
        work.get(2, TimeUnit.MINUTES).commit();
        assertThat(next.fence().whyBlocked()).isEmpty();
    }

    @Test
    void isolation_levels_and_read_only_transactions_work() throws Exception {
        assertKeepsTransactionSettings(fenced(url));
        assertKeepsTransactionSettings(TermDataSource.fenced(new LazyConnectionDataSourceProxy(pool(url))));
    }

    private void assertKeepsTransactionSettings(DataSource pool) throws Exception {
        Connection connection = next.begin(
                pool,
                "/* a; b */ set local work_mem = '8MB';",
                "LOCK orders",
                "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
        assertThat(ask(connection, MARKS)).isEqualTo("4");
        assertThat(ask(connection, "show transaction_isolation")).isEqualTo("serializable");
        connection.commit();

        connection.prepareStatement("select 1").close();
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        connection.setReadOnly(true);
        assertThat(ask(connection, MARKS)).isEqualTo("4");
        assertThat(ask(connection, "show transaction_read_only")).isEqualTo("on");
        connection.commit();
    }

    @Test
    void the_mark_survives_savepoints_and_comes_again_for_a_reused_statement() throws Exception {
        Connection connection = next.begin(fenced(url));
        Connection unseen = connection.unwrap(Connection.class);
        PreparedStatement reused = connection.prepareStatement("set local work_mem = '8MB'; " + BILL);

        Savepoint first = connection.setSavepoint();
        assertThatThrownBy(() -> ask(connection, "select 1 / 0")).isInstanceOf(SQLException.class);
        connection.rollback(first);
        assertThat(ask(connection, MARKS)).isEqualTo("4");

        for (Connection commits : List.of(connection, unseen)) {
            commits.commit();
            reused.execute();
            assertThat(ask(unseen, MARKS)).isEqualTo("4");
        }
    }

    @Test
    void a_connection_keeps_the_interfaces_of_its_driver() throws Exception {
        Connection connection =
                next.asHandler(() -> transaction(TermDataSource.fenced(new DriverManagerDataSource(url))));

        assertThat(connection).isInstanceOf(PGConnection.class);
        assertThat(connection.prepareStatement(BILL)).isInstanceOf(PGStatement.class);
    }

    @Test
    void a_lazy_connection_without_a_statement_never_connects() throws Exception {
        HikariDataSource pool = pool(url);
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy();
        lazy.setTargetDataSource(pool);
        lazy.setDefaultAutoCommit(true);
        lazy.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);

        try (Connection connection = next.begin(TermDataSource.fenced(lazy))) {
            connection.commit();
            connection.setAutoCommit(true);
        }

        assertThat(pool.isRunning()).isFalse();
    }

    @Test
    void a_transaction_gets_one_more_statement_even_through_nested_sources_and_none_without_the_fence()
            throws Exception {
        assertThat(statementsOfTransaction(TermDataSource.unfenced(pool(url)))).hasSize(2);
        assertThat(statementsOfTransaction(fenced(url))).hasSize(3);
        assertThat(statementsOfTransaction(TermDataSource.fenced(new DelegatingDataSource(fenced(url)))))
                .hasSize(3);
        assertThat(statementsOfTransaction(TermDataSource.fenced(new LazyConnectionDataSourceProxy(fenced(url)))))
                .hasSize(3);
    }

    /** Returns the queries that the server has logged for a transaction that makes two. */
    private List<String> statementsOfTransaction(DataSource source) throws Exception {
        Connection connection = next.begin(source, "set log_statement = 'all'");
        String session = "[" + ask(connection, "select pg_backend_pid()") + "]";
        connection.commit();
        int before = Files.readAllLines(server.logFile(), StandardCharsets.ISO_8859_1)
                .size();
        ask(connection, "select 1");
        ask(connection, "select 2");
        connection.commit();
        return Files.readAllLines(server.logFile(), StandardCharsets.ISO_8859_1).stream()
                .skip(before)
                .filter(line -> line.contains(session) && line.contains("select"))
                .toList();
    }
}

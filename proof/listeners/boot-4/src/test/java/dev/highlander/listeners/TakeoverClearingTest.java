package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.ThreadTerms;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Subscription;
import dev.highlander.spring.HighlanderAutoConfiguration;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The new holders here take no connection, like a nightly job in the morning. */
@Tag("thorough")
class TakeoverClearingTest extends FenceFixture {
    /** Boot's initializers of databases would start the primary pool themselves. */
    @ImportAutoConfiguration(HighlanderAutoConfiguration.class)
    static class OnlyHighlander {}

    private final List<Connection> lentWithoutTenant = new CopyOnWriteArrayList<>();

    @Test
    void the_primary_pool_is_started_and_cleared() throws Exception {
        Connection left = old.begin(fenced(url), BILL);
        Connection innocent = new Holder("shop", "mail").begin(fenced(url), "select 1");
        String session = "session " + ask(left, "select pg_backend_pid()");

        takeOver(start(new LazyConnectionDataSourceProxy(pool(url))), "billing");

        awaitEnd(left);
        assertThat(innocent.isValid(60)).isTrue();
        soon().until(() -> linesWith(session, "namespace") > 0);
    }

    @Test
    void a_term_may_begin_before_a_lazy_pool_exists() throws Exception {
        Connection left = old.begin(fenced(url), BILL);
        DataSource pool = pool(url);

        opened.push(withSwitch(OnlyHighlander.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(InitializingBean.class, () -> () -> takeOver(context, "billing"));
                    context.registerBean(DataSource.class, () -> pool, bean -> bean.setLazyInit(true));
                })
                .run());

        awaitEnd(left);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                HikariDataSource.class,
                org.apache.tomcat.jdbc.pool.DataSource.class,
                BasicDataSource.class,
                ComboPooledDataSource.class
            })
    void another_pool_is_cleared_only_if_it_has_started(Class<? extends DataSource> type) throws Exception {
        SilentProxy unused = wire();
        DataSource started = pool(type, url);
        started.getConnection().close();
        Connection left = old.begin(fenced(url), BILL);

        takeOver(start(pool(server.url()), pool(type, through(unused)), started), "billing");

        awaitEnd(left);
        awaitAllPasses();
        assertThat(unused.bytesToServer()).isZero();
    }

    @Test
    void requests_get_the_other_connection_of_two_while_200_keys_move() throws Exception {
        Connection left = old.begin(fenced(url), BILL);
        HikariDataSource pool = pool(url);
        pool.setMaximumPoolSize(2);
        var application = start(new DelegatingDataSource(pool), pool);
        Connection delay = transaction(pool(url), "lock pg_locks");

        IntStream.range(1, 200).forEach(i -> takeOver(application, "tenant-" + i));
        takeOver(application, "billing");
        awaitDelayedPass();

        assertThat(new JdbcTemplate(application.getBean(DataSource.class))
                        .queryForObject("select bills from orders", Integer.class))
                .isZero();
        assertThat(pool.getHikariPoolMXBean().getThreadsAwaitingConnection()).isZero();
        delay.commit();
        awaitEnd(left);
    }

    @Test
    void a_term_stops_during_its_pass_which_then_spares_the_successor() throws Exception {
        Connection working = next.begin(fenced(url), BILL);
        Connection delay = transaction(pool(url), "lock pg_locks");
        Singleton overtaken = takeOver(start(pool(url)), "billing");
        awaitDelayedPass();

        overtaken.close();
        delay.commit();

        awaitAllPasses();
        assertThat(working.isValid(60)).isTrue();
    }

    @Test
    void a_silent_database_holds_up_neither_another_pool_nor_the_shutdown() throws Exception {
        Connection left = old.begin(fenced(url), BILL);
        SilentProxy wire = wire();
        DataSource other = pool(url);
        other.getConnection().close();
        var application = start(pool(through(wire) + "&sslmode=disable&loginTimeout=0&connectTimeout=0"), other);

        wire.silence(false, true);
        takeOver(application, "mail");
        soon().until(() -> wire.bytesToServer() > 0);
        takeOver(application, "billing");

        awaitEnd(left);
        application.close();
        assertThat(hasThreadOfPass()).isTrue();
    }

    @Test
    void only_the_work_waits_for_a_session_that_its_role_may_not_end() throws Exception {
        judge.execute("create role porter login password 'porter'");
        Connection left = old.begin(fenced(url), BILL);
        String session = "session " + ask(left, "select pg_backend_pid()");
        HikariDataSource pool = pool(url + "&user=porter&password=porter");
        pool.setMaximumPoolSize(1);
        Term term = soon().until(takeOver(start(pool), "billing")::term, Optional::isPresent)
                .orElseThrow();
        soon().until(() -> linesWith(session, "pg_signal_backend") > 0);
        awaitAllPasses();

        Future<Connection> work = inBackground(() -> {
            Subscription lent = ThreadTerms.lend(term);
            try (lent) {
                return transaction(TermDataSource.of(pool));
            }
        });

        soon().until(() -> TermFence.of(term).orElseThrow().whyBlocked().isPresent());
        left.rollback();
        work.get(2, TimeUnit.MINUTES).close();
    }

    @Test
    void the_next_borrower_gets_the_settings_of_its_pool_and_no_old_snapshot() throws Exception {
        Connection left = old.begin(fenced(url), BILL);
        HikariDataSource pool = pool(url);
        pool.setMaximumPoolSize(1);
        pool.setAutoCommit(false);
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        pool.setConnectionInitSql("set work_mem = '7MB'");
        takeOver(start(pool), "billing");
        awaitEnd(left);

        judge.update(BILL);

        try (Connection same = pool.getConnection()) {
            assertThat(ask(same, "select bills from orders")).isEqualTo("1");
            assertThat(ask(same, "show work_mem")).isEqualTo("7MB");
            assertThat(same.getNetworkTimeout()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_connection_that_all_threads_share_keeps_its_transaction(boolean isWrapped) throws Exception {
        DataSource single = new SingleConnectionDataSource(url, isWrapped);
        Connection shared = transaction(single, "set local work_mem = '7MB'");

        takeOver(start(isWrapped ? new DelegatingDataSource(single) : single), "billing");

        awaitAllPasses();
        assertThat(ask(shared, "show work_mem")).isEqualTo("7MB");
    }

    @Test
    void a_subclass_of_a_pool_that_needs_a_tenant_loses_no_connection() {
        HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return forTenant(super.getConnection());
            }
        };
        opened.push(pool);
        pool.setJdbcUrl(url);

        takeOver(start(pool), "billing");

        awaitAllPasses();
        assertThat(lentWithoutTenant).isEmpty();
    }

    @Test
    void a_wrapper_that_needs_a_tenant_loses_no_connection_of_an_unknown_source() {
        DataSource wrapper = new DelegatingDataSource(new DriverManagerDataSource(url)) {
            @Override
            public Connection getConnection() throws SQLException {
                return forTenant(super.getConnection());
            }
        };

        takeOver(start(wrapper), "billing");

        awaitAllPasses();
        assertThat(lentWithoutTenant).isEmpty();
    }

    private Connection forTenant(Connection connection) {
        lentWithoutTenant.add(connection);
        throw new IllegalStateException("This thread has no tenant.");
    }

    @Test
    void a_subclass_of_a_pool_that_only_configures_it_is_cleared() throws Exception {
        Connection left = old.begin(fenced(url), BILL);
        HikariDataSource pool = new HikariDataSource() {
            @Override
            public String getJdbcUrl() {
                return url;
            }
        };
        opened.push(pool);
        pool.setJdbcUrl(url);

        takeOver(start(pool), "billing");

        awaitEnd(left);
    }

    @Test
    void a_read_only_pool_ends_nothing_in_the_database_of_another_deployment() throws Exception {
        Connection foreign = old.begin(fenced(url), BILL);
        HikariDataSource reports = pool(url);
        reports.setReadOnly(true);
        reports.getConnection().close();

        takeOver(start(pool(server.url()), reports), "billing");

        awaitAllPasses();
        assertThat(foreign.isValid(60)).isTrue();
    }

    @Test
    void a_pass_that_fails_is_logged_and_the_next_one_works() throws Exception {
        Connection left = old.begin(fenced(url), BILL);
        SilentProxy wire = wire();
        wire.refuse();
        var application = start(pool(through(wire)));

        takeOver(application, "mail");
        soon().until(() -> linesWith("[mail]", ":" + wire.port()) > 0);
        wire.heal();
        takeOver(application, "billing");

        awaitEnd(left);
    }

    @Test
    void in_plain_java_a_second_job_of_the_key_clears() throws Exception {
        DataSource database = fenced(url);
        Connection left = old.begin(database, BILL);
        Highlander node = Highlander.with(FenceableLocks.of(newLocks(), "shop")).whenStuck(WhenStuck.REPORT);
        JobSpec nightly = JobSpec.of("nightly", Schedule.fixedRate(Duration.ofDays(1)), run -> {});
        JobSpec clear =
                JobSpec.of("clear", Schedule.oncePerTerm(), run -> new JdbcTemplate(database).execute("select 1"));

        opened.push(node.start(node.jobs("billing", nightly, clear)));

        awaitEnd(left);
    }

    private ConfigurableApplicationContext start(DataSource primary, DataSource... others) {
        ConfigurableApplicationContext started = withSwitch(OnlyHighlander.class)
                .properties("highlander.when-stuck=report")
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean("primary", DataSource.class, () -> primary, bean -> bean.setPrimary(true));
                    IntStream.range(0, others.length)
                            .forEach(i -> context.registerBean("other" + i, DataSource.class, () -> others[i]));
                })
                .run();
        opened.push(started);
        return started;
    }

    private Singleton takeOver(ConfigurableApplicationContext application, String key) {
        CompletableFuture<Term> begun = new CompletableFuture<>();
        Singleton singleton = application.getBean(Highlander.class).run(key, term -> {
            begun.complete(term);
            new CountDownLatch(1).await();
        });
        opened.push(singleton);
        begun.orTimeout(2, TimeUnit.MINUTES).join();
        return singleton;
    }

    private void awaitDelayedPass() {
        awaitWait("relation");
    }

    private static void awaitEnd(Connection left) {
        soon().until(() -> !left.isValid(60));
    }
}

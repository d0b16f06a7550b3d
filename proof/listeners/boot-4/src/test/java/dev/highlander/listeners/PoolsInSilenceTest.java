package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.listeners.ListenerContract.Instance;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.testkit.FakeLocks;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.commons.dbcp2.DriverConnectionFactory;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionTemplate;

/** On each known pool, each kind of work ends after a lost key, wherever the silence of Postgres has caught it. */
@Tag("thorough")
class PoolsInSilenceTest {
    private static final List<Class<? extends DataSource>> POOLS = List.of(
            HikariDataSource.class,
            org.apache.tomcat.jdbc.pool.DataSource.class,
            BasicDataSource.class,
            org.apache.tomcat.dbcp.dbcp2.BasicDataSource.class,
            ComboPooledDataSource.class,
            PGSimpleDataSource.class);

    private static final List<Class<?>> KINDS = List.of(Loop.class, Job.class, Poller.class);

    enum Moment {
        BETWEEN_STATEMENTS,
        IN_STATEMENT,
        IN_COMMIT
    }

    @TestFactory
    List<DynamicTest> each_pair_of_pool_work_and_moment() {
        return combinations(true);
    }

    @TestFactory
    @Tag("drills")
    List<DynamicTest> all_other_combinations() {
        return combinations(false);
    }

    /** Without that remedy, the hook would keep the borrow on its thread, where nothing ends it. */
    @ParameterizedTest
    @ValueSource(classes = {Loop.class, Poller.class})
    void work_ends_on_a_bean_with_a_hook_if_the_application_calls_it_a_pool(Class<?> kind) {
        assertWorkEnds(org.apache.tomcat.jdbc.pool.DataSource.class, kind, Moment.BETWEEN_STATEMENTS, HookedPool.class);
    }

    /** DBCP opens another connection while it takes the aborted one back. */
    @Test
    void a_hook_in_dbcp_does_not_keep_a_handler_waiting_after_its_statement_is_aborted() {
        assertWorkEnds(BasicDataSource.class, Poller.class, Moment.IN_STATEMENT, HookedDbcp.class);
    }

    @SuppressWarnings("EnumOrdinal") // a third of the combinations has each pair
    private static List<DynamicTest> combinations(boolean ofPairs) {
        List<DynamicTest> tests = new ArrayList<>();
        for (Class<?> pool : POOLS) {
            for (Class<?> kind : KINDS) {
                for (Moment moment : Moment.values()) {
                    if (((POOLS.indexOf(pool) + KINDS.indexOf(kind) + moment.ordinal()) % 3 == 2) == ofPairs) {
                        String name = pool.getName() + ", " + kind.getSimpleName() + ", " + moment;
                        tests.add(dynamicTest(name, () -> assertWorkEnds(pool, kind, moment)));
                    }
                }
            }
        }
        return tests;
    }

    private static void assertWorkEnds(Class<?> pool, Class<?> kind, Moment moment, Class<?>... furtherBeans) {
        Instance instance = new Instance();
        try (SilentDatabase database = new SilentDatabase();
                var context = new SpringApplicationBuilder(
                                ListenerContract.Application.class, Pool.class, Work.class, kind)
                        .sources(furtherBeans)
                        .properties(database.properties(
                                "pool=" + pool.getName(), "moment=" + moment, "spring.main.banner-mode=off"))
                        .initializers(starting -> {
                            starting.getBeanFactory().registerSingleton("locks", instance.locks);
                            starting.getBeanFactory().registerSingleton("database", database);
                        })
                        .run()) {
            instance.context = context;
            Work work = context.getBean(Work.class);
            FakeLocks.FakeHold hold = instance.grant();
            Handler.pass(work.isInSilence);
            try {
                SilentDatabase.loseKeyUntilReleased(instance, hold);
                assertThat(work.hasFailed).isTrue();
            } finally {
                database.wire.heal();
            }
        }
    }

    static class Pool implements DisposableBean {
        private DataSource pool;

        @Override
        public void destroy() {
            if (pool instanceof ComboPooledDataSource c3p0) {
                c3p0.close();
            }
        }

        /** Without TLS, the driver has no timeout that would end a log-in within the test. */
        @Bean
        DataSource dataSource(@Value("${pool}") Class<? extends DataSource> type, SilentDatabase database) {
            pool = DataSourceBuilder.create()
                    .type(type)
                    .url(database.url + "&sslmode=disable")
                    .build();
            if (pool instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
                tomcat.setTestOnBorrow(true); // as Boot does
                tomcat.setValidationInterval(0);
            }
            // A final class can't have a proxy, so the starter advises this form.
            return pool instanceof ComboPooledDataSource ? TermDataSource.of(pool) : pool;
        }
    }

    static class HookedPool {
        @Bean
        @Primary
        DataSource sameForAllThreads(@Qualifier("dataSource") DataSource proxied) {
            ((org.apache.tomcat.jdbc.pool.DataSource) proxied).setValidator((connection, action) -> {
                try {
                    return connection.isValid(0);
                } catch (SQLException e) {
                    return false;
                }
            });
            return TermDataSource.ofPool(proxied);
        }
    }

    static class HookedDbcp {
        @Bean
        @Primary
        BasicDataSource hooked(SilentDatabase database) {
            BasicDataSource pool = new BasicDataSource();
            pool.setUrl(database.url + "&sslmode=disable");
            pool.setConnectionFactoryClassName(OwnFactory.class.getName());
            return pool;
        }
    }

    public static class OwnFactory extends DriverConnectionFactory {
        public OwnFactory(Driver driver, String url, Properties properties) {
            super(driver, url, properties);
        }
    }

    static class Work {
        final CountDownLatch isInSilence = new CountDownLatch(1);
        volatile boolean hasFailed;
        private final DataSource pool;
        private final SilentDatabase database;
        private final Moment silentFrom;

        Work(DataSource pool, SilentDatabase database, @Value("${moment}") Moment silentFrom) {
            this.pool = pool;
            this.database = database;
            this.silentFrom = silentFrom;
        }

        void run() {
            try {
                streamInTransaction();
                reach(Moment.BETWEEN_STATEMENTS);
                try (Connection connection = pool.getConnection();
                        Statement statement = connection.createStatement()) {
                    connection.setAutoCommit(false);
                    assertThat(connection.unwrap(PGConnection.class)).isNotNull();
                    reach(Moment.IN_STATEMENT);
                    statement.execute("select 1");
                    reach(Moment.IN_COMMIT);
                    connection.commit();
                }
            } catch (SQLException e) {
                hasFailed = true;
            }
        }

        /** The close of a stream releases its statement's connection, which must stay open for the commit. */
        private void streamInTransaction() {
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(pool));
            transaction.executeWithoutResult(status -> {
                jdbc.queryForStream("select 1", (row, number) -> number).close();
            });
        }

        private void reach(Moment moment) {
            if (moment == silentFrom) {
                database.wire.silence(true, true);
                isInSilence.countDown();
            }
        }
    }

    record Loop(Work work) {
        @ClusterSingleton("orders")
        void run() {
            work.run();
        }
    }

    @EnableScheduling
    record Job(Work work) {
        @Scheduled(fixedDelay = 100)
        @ClusterSingleton("orders")
        void run() {
            work.run();
        }
    }

    static class Poller {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Work work) {
            return IntegrationFlow.fromSupplier(
                            () -> "order", adapter -> adapter.poller(Pollers.fixedDelay(Duration.ofHours(1))))
                    .handle(order -> work.run())
                    .get();
        }
    }
}

package dev.highlander.spring;

import static dev.highlander.spring.Refusals.SECRET;
import static dev.highlander.spring.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import io.r2dbc.spi.ConnectionFactory;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.AbstractDataSource;

/** Wrong settings of the locks fail the start of the application, with the cause and a remedy. */
@Tag("slow")
class FailureAnalysisTest {
    private static final String MYSQL = "jdbc:mysql://db.example/books";

    /** An application with the data source that Boot configures. */
    private static final ApplicationContextRunner BOOT = Fakes.complete("DataSourceAutoConfiguration");

    private final ApplicationContextRunner r2dbc =
            Fakes.plain().withBean(ConnectionFactory.class, FailureAnalysisTest::unusedFactory);

    @Test
    void without_a_database() {
        assertRefused(Fakes.plain(), "has no SQL database", "spring.datasource.url");
    }

    @Test
    void with_the_h2_that_boot_finds() {
        assertRefused(BOOT, "\"dataSource\" is in the memory", "highlander.locks=jdbc");
    }

    @Test
    void with_no_data_source_and_a_database_of_another_kind() {
        assertRefused(
                Fakes.plain()
                        .withBean(
                                ApplicationDatabases.class,
                                () -> () -> List.of(new ApplicationDatabase("jdbc:mysql://h/" + SECRET, "u", SECRET))),
                "(mysql)",
                "highlander.postgres.url");
    }

    @Test
    void with_two_data_sources() {
        ApplicationContextRunner two = BOOT.withUserConfiguration(TwoDataSources.class);
        assertRefused(two, "(first, second)", "highlander.postgres.data-source");
        assertRefused(two.withPropertyValues("highlander.postgres.data-source=third"), "\"third\"", "first, second");

        two.withPropertyValues("highlander.postgres.data-source=second")
                .run(context -> assertThat(context).hasNotFailed());
        BOOT.withUserConfiguration(OnePrimary.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void with_a_pool_that_hides_its_settings() {
        assertRefused(Fakes.plain().withBean("pool", Secretive.class), "\"pool\"", "highlander.postgres.url");
    }

    @Test
    void a_pool_that_hides_its_settings_is_no_obstacle_where_boot_knows_them() {
        Fakes.plain()
                .withBean("pool", Secretive.class)
                .withBean(
                        ApplicationDatabases.class,
                        () -> () ->
                                List.of(new ApplicationDatabase("jdbc:postgresql://localhost:1/books", "u", SECRET)))
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void with_settings_of_a_data_source_that_lead_to_no_lock() {
        assertRefused(
                Fakes.plain().withBean("books", DataSource.class, () -> {
                    PGSimpleDataSource source = new PGSimpleDataSource();
                    source.setUrl("jdbc:postgresql://localhost:1/books?targetServerType=secondary");
                    return source;
                }),
                "\"books\": The settings",
                "Correct that setting");
    }

    @Test
    void with_a_url_that_is_none() {
        assertRefused(
                Fakes.plain().withPropertyValues("highlander.postgres.url=mysql://u:" + SECRET + "@h/d"),
                "highlander.postgres.url",
                "highlander.postgres.url");
    }

    @Test
    void with_a_lease_that_is_too_short_to_halt_in() {
        assertRefused(
                BOOT.withPropertyValues("highlander.postgres.url=postgres://localhost:1/none", "highlander.lease=2s")
                        .withBean("relay", Relay.class),
                "too short for whenStuck(HALT)",
                "Raise highlander.lease");
    }

    @Test
    void with_a_cluster_that_is_open_to_strangers() {
        assertRefused(
                Fakes.plain().withPropertyValues("highlander.locks=cluster", "highlander.cluster.bind=192.0.2.1:7899"),
                "other machines",
                "highlander.cluster");
    }

    @Test
    void with_settings_out_of_range() {
        ApplicationContextRunner postgres =
                Fakes.plain().withPropertyValues("highlander.postgres.url=postgres://localhost:1/none");
        assertRefused(
                postgres.withPropertyValues("highlander.lease=1ms"), "highlander.lease", "Change highlander.lease");
        assertRefused(postgres.withPropertyValues("highlander.node=a\tb"), "highlander.node", "Change highlander.node");
        assertRefused(
                postgres.withPropertyValues("highlander.stand-aside=2d"),
                "highlander.stand-aside",
                "Change highlander.stand-aside");
        assertRefused(
                postgres.withPropertyValues("highlander.backoff.first=2m"),
                "highlander.backoff",
                "Change highlander.backoff");
    }

    @Test
    void an_application_with_r2dbc_alone_is_told_that_locks_need_a_url_of_their_own() {
        ApplicationContextRunner ignoredByBoot = BOOT.withBean(
                        ConnectionFactory.class, FailureAnalysisTest::unusedFactory)
                .withPropertyValues("spring.datasource.url=" + MYSQL);
        for (var application : List.of(r2dbc, r2dbc.withPropertyValues("highlander.locks=jdbc"), ignoredByBoot)) {
            assertRefused(application, "only through R2DBC", "highlander.url");
        }
    }

    @Test
    @Tag("thorough")
    void the_remedy_for_r2dbc_works() {
        r2dbc.withPropertyValues("highlander.url=" + PostgresServer.shared(18).url())
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(PostgresLocks.class));
    }

    @Test
    void a_url_of_r2dbc_is_no_reason_to_add_a_jar() {
        assertRefused(
                Fakes.plain().withPropertyValues("highlander.url=r2dbc:mysql://db.example/books"),
                "R2DBC",
                "highlander.url");
    }

    @Test
    void a_ledger_on_mysql_is_named_as_the_reason_of_the_refusal() {
        assertRefused(
                on(MYSQL).withPropertyValues("highlander.postgres.ledger=true"),
                "highlander.postgres.ledger is true",
                "Remove highlander.postgres.ledger");
    }

    @Test
    @Tag("thorough")
    void a_wrapping_driver_leads_where_the_wrapped_url_does() {
        for (String wrapper : List.of("p6spy", "otel", "otel:p6spy", "log4jdbc", "tracing", "aws-wrapper")) {
            on("jdbc:" + wrapper + ":mysql://db.example/books")
                    .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class));
        }
        on(PostgresServer.shared(18).url().replace("jdbc:", "jdbc:log4jdbc:"))
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(PostgresLocks.class));
    }

    @Test
    void a_wrapping_driver_does_not_hide_a_database_in_memory() {
        assertRefused(on("jdbc:p6spy:h2:mem:books"), "is in the memory", "highlander.locks=jdbc");
    }

    @Test
    void an_unknown_wrapping_driver_is_named() {
        for (String database : List.of("mysql", "postgresql")) {
            assertRefused(on("jdbc:spy:" + database + "://db.example/books"), "its driver \"spy\"", "highlander.url");
        }
        assertRefused(
                Fakes.plain().withPropertyValues("highlander.url=jdbc:spy:postgresql://db.example/books"),
                "\"spy\" in front",
                "highlander.url");
    }

    private static ApplicationContextRunner on(String url) {
        return Fakes.plain().withBean("books", DataSource.class, () -> new Down(url));
    }

    private static ConnectionFactory unusedFactory() {
        Object identity = new Object();
        return (ConnectionFactory) Proxy.newProxyInstance(
                FailureAnalysisTest.class.getClassLoader(),
                new Class<?>[] {ConnectionFactory.class},
                (self, method, arguments) -> method.invoke(identity, arguments));
    }

    private static DataSource h2() {
        JdbcDataSource source = new JdbcDataSource();
        source.setUrl("jdbc:h2:mem:books");
        return source;
    }

    @Configuration(proxyBeanMethods = false)
    static class TwoDataSources {
        @Bean
        DataSource first() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:postgresql://localhost:1/first");
            return pool;
        }

        @Bean
        DataSource second() {
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setUrl("jdbc:postgresql://localhost:1/second?socketTimeout=60");
            return source;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OnePrimary {
        @Bean
        DataSource books() {
            return h2();
        }

        @Bean
        @Primary
        DataSource orders() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl("jdbc:postgresql://localhost:1/orders");
            return pool;
        }
    }

    static class Secretive extends AbstractDataSource {
        @Override
        public Connection getConnection() {
            throw new IllegalStateException("Nobody may take a connection for this.");
        }

        @Override
        public Connection getConnection(String user, String password) {
            return getConnection();
        }
    }

    static class Relay {
        @ClusterSingleton("relay")
        void loop() {}
    }

    /** A database that is known by its URL alone. */
    public static class Down extends AbstractDataSource {
        private final String url;

        Down(String url) {
            this.url = url;
        }

        public String getUrl() {
            return url;
        }

        @Override
        public Connection getConnection() throws SQLException {
            throw new SQLException("The server is down.", "08001");
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return getConnection();
        }
    }
}

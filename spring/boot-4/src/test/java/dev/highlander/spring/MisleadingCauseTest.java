package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spring.internal.SetupFailureAnalyzer;
import io.r2dbc.spi.ConnectionFactory;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Messages once named a cause that was not the real one, or a remedy that did not help. */
class MisleadingCauseTest {
    private static final String MYSQL = "jdbc:mysql://db.example/books";

    private final ApplicationContextRunner r2dbc =
            Fakes.plain().withBean(ConnectionFactory.class, MisleadingCauseTest::unusedFactory);

    @Test
    void an_application_with_r2dbc_alone_is_told_that_locks_need_a_url_of_their_own() {
        ApplicationContextRunner ignoredByBoot = r2dbc.withUserConfiguration(Application.class)
                .withPropertyValues("spring.datasource.url=" + MYSQL, "management.health.r2dbc.enabled=false");
        for (var application : List.of(r2dbc, r2dbc.withPropertyValues("highlander.locks=jdbc"), ignoredByBoot)) {
            assertAnalysis(application, "only through R2DBC", "Set highlander.url to a JDBC URL");
        }
    }

    @Test
    void the_remedy_for_r2dbc_works() {
        r2dbc.withPropertyValues("highlander.url=" + PostgresServer.shared(18).url())
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(PostgresLocks.class));
    }

    @Test
    void a_url_of_r2dbc_is_no_reason_to_add_a_jar() {
        assertAnalysis(
                Fakes.plain().withPropertyValues("highlander.url=r2dbc:mysql://db.example/books"),
                "Locks do not work through R2DBC. Write a JDBC URL",
                "highlander.url");
    }

    @Test
    void a_suspend_function_is_named_as_such() {
        for (Class<?> bean : List.of(Suspending.class, SuspendingWithTerm.class, SuspendingOnSchedule.class)) {
            assertAnalysis(Fakes.granted().withBean(bean), "it is a suspend function", "runBlocking");
        }
    }

    @Test
    void an_override_is_told_to_repeat_the_schedule() {
        for (Class<?> bean : List.of(OverrideWithKey.class, OverrideInBeanWithKey.class, OverrideOfBoth.class)) {
            assertAnalysis(
                    scheduling(Fakes.granted()).withBean(bean),
                    "report() overrides a @Scheduled method",
                    "Repeat @Scheduled on the override");
        }
    }

    @Test
    void spring_itself_schedules_an_override_only_if_it_repeats_the_schedule() {
        scheduling(Fakes.granted())
                .withBean(PlainOverride.class)
                .run(context -> assertThat(
                                context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                        .isEmpty());
        scheduling(Fakes.granted())
                .withBean(Repeated.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void a_ledger_on_mysql_is_named_as_the_reason_of_the_refusal() {
        assertAnalysis(
                on(MYSQL).withPropertyValues("highlander.postgres.ledger=true"),
                "highlander.postgres.ledger is true",
                "Remove highlander.postgres.ledger");
    }

    @Test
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
        assertAnalysis(on("jdbc:p6spy:h2:mem:books"), "is in the memory of this process", "highlander.locks=jdbc");
    }

    @Test
    void an_unknown_wrapping_driver_is_named() {
        for (String database : List.of("mysql", "postgresql")) {
            assertAnalysis(
                    on("jdbc:spy:" + database + "://db.example/books"),
                    "does not know its driver \"spy\"",
                    "highlander.url");
        }
        assertAnalysis(
                Fakes.plain().withPropertyValues("highlander.url=jdbc:spy:postgresql://db.example/books"),
                "has the driver \"spy\" in front",
                "highlander.url");
    }

    private static void assertAnalysis(ApplicationContextRunner application, String what, String remedy) {
        application.run(context -> {
            assertThat(context).hasFailed();
            FailureAnalysis analysis = new SetupFailureAnalyzer().analyze(context.getStartupFailure());
            assertThat(analysis).as(String.valueOf(context.getStartupFailure())).isNotNull();
            assertThat(analysis.getDescription()).contains(what);
            assertThat(analysis.getAction()).contains(remedy);
        });
    }

    private static ApplicationContextRunner scheduling(ApplicationContextRunner application) {
        return application.withUserConfiguration(Scheduling.class);
    }

    private static ApplicationContextRunner on(String url) {
        return Fakes.plain().withBean("books", DataSource.class, () -> new Down(url));
    }

    private static ConnectionFactory unusedFactory() {
        Object identity = new Object();
        return (ConnectionFactory) Proxy.newProxyInstance(
                MisleadingCauseTest.class.getClassLoader(),
                new Class<?>[] {ConnectionFactory.class},
                (self, method, arguments) -> method.invoke(identity, arguments));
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

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @EnableScheduling
    static class Scheduling {}

    static class Suspending {
        @ClusterSingleton("relay")
        Object loop(Continuation<Object> rest) {
            return rest;
        }
    }

    static class SuspendingWithTerm {
        @ClusterSingleton("relay")
        Object loop(Term term, Continuation<Object> rest) {
            return rest;
        }
    }

    @ClusterSingleton("jobs")
    static class SuspendingOnSchedule {
        @Scheduled(cron = "@yearly")
        Object report(Continuation<Object> rest) {
            return rest;
        }
    }

    static class Reports {
        @Scheduled(cron = "@yearly")
        void report() {}
    }

    static class PlainOverride extends Reports {
        @Override
        void report() {}
    }

    static class OverrideWithKey extends Reports {
        @Override
        @ClusterSingleton("jobs")
        void report() {}
    }

    @ClusterSingleton("jobs")
    static class OverrideInBeanWithKey extends PlainOverride {}

    static class Repeated extends Reports {
        @Override
        @Scheduled(cron = "@yearly")
        @ClusterSingleton("jobs")
        void report() {}
    }

    static class OverrideOfBoth extends Repeated {
        @Override
        void report() {}
    }
}

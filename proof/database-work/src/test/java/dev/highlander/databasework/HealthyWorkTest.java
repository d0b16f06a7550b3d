package dev.highlander.databasework;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** The same work leaves the same rows, spans and log context with and without the annotation. */
@Tag("thorough")
class HealthyWorkTest {
    private static final List<String> SCHEMAS = List.of("public", "red", "blue");
    private static final Worker handler = new Worker();

    private static List<Setup> setups = List.of();
    private static JdbcTemplate judge;
    private static ConfigurableApplicationContext application;
    private static TwoJobs jobs;
    private static Telemetry telemetry;

    private record Outcome(List<String> rows, Telemetry.Seen seen) {}

    static class Poller {
        @Bean
        @ClusterSingleton("inbox")
        IntegrationFlow inbox() {
            return IntegrationFlow.fromSupplier(
                            () -> "order", source -> source.poller(Pollers.fixedDelay(Duration.ofHours(1))))
                    .handle(message -> handler.serve())
                    .get();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        String url = PostgresServer.shared(18).url();
        judge = new JdbcTemplate(new DriverManagerDataSource(url));
        for (String schema : SCHEMAS) {
            judge.execute("create schema if not exists " + schema + "; create table " + schema
                    + ".invoice (tenant text, amount int)");
        }
        setups = Setup.all(url);
        application = TwoJobs.application()
                .sources(Poller.class)
                .properties("highlander.when-stuck=halt", "spring.data.jpa.repositories.enabled=false")
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(
                            FakeLocks.class,
                            () -> FakeLocks.withLease(Time.system(), new Lease(Duration.ofHours(1)))
                                    .automatic());
                    setups.forEach(each -> context.registerBean(each.name(), DataSource.class, each::bean));
                })
                .run();
        jobs = TwoJobs.of(application);
        telemetry = new Telemetry();
    }

    @AfterAll
    static void stop() throws Exception {
        if (jobs != null) {
            jobs.close();
            handler.close();
            application.close();
        }
        for (Setup setup : setups) {
            setup.close();
        }
    }

    static List<Setup> setups() {
        return setups;
    }

    @ParameterizedTest
    @MethodSource("setups")
    void a_job_works_as_without_the_annotation(Setup setup) throws Exception {
        assertThat(outcomeOf(jobs.annotated, setup)).as(setup.name()).isEqualTo(plainOutcomeOf(setup));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void a_handler_works_as_without_the_annotation(Setup setup) throws Exception {
        assertThat(outcomeOf(handler, setup)).as(setup.name()).isEqualTo(plainOutcomeOf(setup));
    }

    /** Checks that the hook or wrapper is at work, because the comparison would otherwise prove nothing. */
    private static Outcome plainOutcomeOf(Setup setup) throws Exception {
        Outcome plain = outcomeOf(jobs.plain, setup);
        switch (setup.effect()) {
            case NONE -> assertThat(plain.rows()).containsExactly("public: blue 2", "public: blue 3");
            case ROUTES ->
                assertThat(plain.rows()).containsExactly("red: red 2", "red: red 3", "blue: blue 2", "blue: blue 3");
            case TRACES -> assertThat(plain.seen().spanParents()).containsOnly("billing");
            case LOGS -> assertThat(plain.seen().logContexts()).containsOnly("billing");
        }
        return plain;
    }

    private static Outcome outcomeOf(Worker worker, Setup setup) throws Exception {
        DataSource pool = application.getBean(setup.name(), DataSource.class);
        Telemetry.Seen seen = worker.call(() -> telemetry.during("billing", () -> {
            bill("red", pool);
            bill("blue", pool);
        }));
        return new Outcome(SCHEMAS.stream().flatMap(HealthyWorkTest::takeRows).toList(), seen);
    }

    private static void bill(String tenant, DataSource pool) {
        JdbcTemplate sql = new JdbcTemplate(pool);
        Tenants.CURRENT.set(tenant);
        try {
            sql.update("delete from invoice where amount > ?", 0);
            new TransactionTemplate(new DataSourceTransactionManager(pool)).executeWithoutResult(status -> {
                sql.batchUpdate(
                        "insert into invoice values (?, ?)",
                        List.of(new Object[] {tenant, 1}, new Object[] {tenant, 2}));
                int sum = sql.queryForObject("select sum(amount) from invoice where tenant = ?", Integer.class, tenant);
                sql.update("update invoice set amount = ? where amount = 1", sum);
            });
        } finally {
            Tenants.CURRENT.remove();
        }
    }

    private static Stream<String> takeRows(String schema) {
        return judge
                .queryForList("delete from " + schema + ".invoice returning tenant || ' ' || amount", String.class)
                .stream()
                .map(row -> schema + ": " + row)
                .sorted();
    }
}

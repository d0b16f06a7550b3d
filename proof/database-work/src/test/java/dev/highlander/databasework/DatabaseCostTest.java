package dev.highlander.databasework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.State;
import dev.highlander.databasework.Workloads.Workload;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Prints what the annotation costs healthy work on HikariCP and Postgres. Run {@code .ci/full database-cost} on an idle machine.
 * {@code -Dcost.millis} sets how long each row is measured.
 */
@Tag("drills")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DatabaseCostTest {
    private static final Duration TIME = Duration.ofMillis(Long.getLong("cost.millis", 2000));
    private static final String FENCED = "highlander.fence-transactions=true";
    private static final int IDLE_JOBS = 1000;

    /** The relay and the timer's slack add the rest of 0.5 ms. */
    private static final Duration DELAY = Duration.ofNanos(400_000);

    private static final List<String> rows = new ArrayList<>();
    private static PostgresServer server;

    @BeforeAll
    static void createTables() {
        server = PostgresServer.builder().major(18).setting("fsync", "off").start();
        new JdbcTemplate(new DriverManagerDataSource(server.url())).execute(Workloads.TABLES);
    }

    @AfterAll
    static void printTable() {
        System.out.println("Medians in microseconds, on Java " + Runtime.version());
        System.out.println("| setting | work | plain | annotated | ratio | pairs |");
        System.out.println("|---|---|--:|--:|--:|--:|");
        rows.forEach(System.out::println);
        server.close();
    }

    /** The first in the JVM needs a longer warm-up. */
    @Test
    @Order(1)
    void on_loopback() throws Exception {
        compare("loopback", server.port(), TIME.multipliedBy(12));
    }

    @Test
    @Order(2)
    void with_a_round_trip() throws Exception {
        try (SlowLink link = new SlowLink(server.port(), DELAY)) {
            compare("0.5 ms", link.port(), TIME.dividedBy(4));
        }
    }

    @Test
    @Order(3)
    void with_the_fence() throws Exception {
        compare("fenced, loopback", server.port(), TIME, FENCED);
        try (SlowLink link = new SlowLink(server.port(), DELAY)) {
            compare("fenced, 0.5 ms", link.port(), TIME.dividedBy(4), FENCED);
        }
    }

    @Test
    @Order(4)
    @EnabledForJreRange(min = JRE.JAVA_21)
    void on_virtual_threads() throws Exception {
        compare("virtual threads", server.port(), TIME, "spring.threads.virtual.enabled=true");
    }

    /** Calls are detached whenever TLS is possible, so this server needs no certificate. */
    @Test
    @Order(4)
    void with_a_socket_timeout() throws Exception {
        compare(
                "socket timeout",
                server.port(),
                TIME,
                "spring.datasource.hikari.data-source-properties.socketTimeout=60");
    }

    /** Here the plain side uses the pool itself, and the other side the bean that Highlander has proxied. */
    @Test
    @Order(5)
    void beside_idle_jobs() throws Exception {
        try (ConfigurableApplicationContext application = start(server.port());
                TwoJobs jobs = TwoJobs.of(application)) {
            Highlander highlander = application.getBean(Highlander.class);
            for (int i = 0; i < IDLE_JOBS; i++) {
                highlander.schedule("idle-" + i, Schedule.cron("0 0 29 2 *", ZoneOffset.UTC), run -> {});
            }
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> highlander.singletons().stream().allMatch(each -> each.state() == State.RUNNING));
            DataSource bean = application.getBean(DataSource.class);
            Workload bare = Workloads.borrows((DataSource) AopProxyUtils.getSingletonTarget(bean));
            addRow(
                    IDLE_JOBS + " idle jobs",
                    bare.name(),
                    TIME,
                    timed(jobs.plain, bare),
                    timed(jobs.plain, Workloads.borrows(bean)));
        }
    }

    private static void compare(String setting, int port, Duration warmUp, String... properties) throws Exception {
        try (ConfigurableApplicationContext application = start(port, properties);
                TwoJobs jobs = TwoJobs.of(application)) {
            assertThat(jobs.annotated.call(
                            () -> Thread.currentThread().toString().startsWith("VirtualThread")))
                    .isEqualTo(application.getEnvironment().containsProperty("spring.threads.virtual.enabled"));
            for (Workload work : new Workloads(application).all()) {
                application.getBean(JdbcTemplate.class).execute("vacuum full item"); // earlier updates would slow it
                addRow(setting, work.name(), warmUp, timed(jobs.plain, work), timed(jobs.annotated, work));
            }
        }
    }

    /** In a new namespace, the job has no record and so runs at once. */
    private static ConfigurableApplicationContext start(int port, String... properties) {
        return TwoJobs.application()
                .properties(
                        "spring.datasource.url=" + server.url(port),
                        "highlander.namespace=" + UUID.randomUUID(),
                        "highlander.when-stuck=halt")
                .properties(properties)
                .run();
    }

    private static Callable<Double> timed(Worker worker, Workload work) {
        return () -> worker.call(() -> {
            long began = System.nanoTime();
            work.round().run();
            return (System.nanoTime() - began) / 1e3 / work.items();
        });
    }

    private static void addRow(
            String setting, String work, Duration warmUp, Callable<Double> plain, Callable<Double> annotated)
            throws Exception {
        Turns.take(warmUp, plain, annotated);
        rows.add(String.format(
                "| %-16s | %-28s | %s |",
                setting, work, Turns.take(TIME, plain, annotated).cells()));
    }
}

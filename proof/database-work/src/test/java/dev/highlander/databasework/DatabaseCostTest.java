package dev.highlander.databasework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.databasework.Workloads.Workload;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.job.Schedule;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Prints what Highlander's and ShedLock's annotations cost healthy work on Boot's own pool. Run {@code .ci/full database-cost} on an idle
 * machine. {@code -Dcost.millis} sets how long each row is measured.
 */
@Tag("drills")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DatabaseCostTest {
    private static final Duration TIME = Duration.ofMillis(Long.getLong("cost.millis", 2000));
    private static final Duration FIRST_WARM_UP = TIME.multipliedBy(6);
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
        System.out.println(
                "Medians of the plain time in microseconds, and of the ratios to it, on Java " + Runtime.version());
        System.out.println("| setting | work | turns | plain | Highlander | ShedLock |");
        System.out.println("|---|---|--:|--:|--:|--:|");
        rows.forEach(System.out::println);
        server.close();
    }

    @Test
    @Order(1)
    void on_loopback() throws Exception {
        compare("Postgres", server.url(), Workloads::all, FIRST_WARM_UP);
    }

    @Test
    @Order(2)
    void with_a_round_trip() throws Exception {
        try (SlowLink link = new SlowLink(server.port(), DELAY)) {
            compare("Postgres, 0.5 ms", server.url(link.port()), Workloads::all, Duration.ZERO);
        }
    }

    /** A request precedes each item. If the pool has one connection, the job has to take turns on it, so the fence's marks come and go. */
    @ParameterizedTest
    @ValueSource(ints = {10, 1})
    @Order(3)
    void beside_requests(int connections) throws Exception {
        try (Application application =
                new Application(server.url(), "spring.datasource.hikari.maximum-pool-size=" + connections)) {
            Workloads works = new Workloads(application.context);
            Workload request = works.brief().get(0).withItems(1);
            for (Workload each : works.brief()) {
                Workload work = each.withItems(1);
                application.addRow("requests, pool of " + connections, work, TIME, job -> () -> {
                    request.run();
                    return job.call(work::run);
                });
            }
            application.addRow("request after job, " + connections, request, TIME, job -> () -> {
                job.call(request::run);
                return request.run();
            });
        }
    }

    @Test
    @Order(4)
    void on_virtual_threads() throws Exception {
        compare("virtual threads", server.url(), Workloads::all, TIME, "spring.threads.virtual.enabled=true");
    }

    @Test
    @Order(4)
    void with_a_socket_timeout() throws Exception {
        compare("socket timeout", server.url() + "&socketTimeout=60", Workloads::brief, TIME);
    }

    /** Here the plain side uses the pool itself, and the other side the bean that Highlander has proxied. */
    @Test
    @Order(5)
    void beside_idle_jobs() throws Exception {
        try (Application application = new Application(server.url())) {
            Highlander highlander = application.context.getBean(Highlander.class);
            for (int i = 0; i < IDLE_JOBS; i++) {
                highlander.schedule("idle-" + i, Schedule.cron("0 0 29 2 *", ZoneOffset.UTC), run -> {});
            }
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> highlander.singletons().stream().allMatch(each -> each.state() == State.RUNNING));
            DataSource bean = application.context.getBean(DataSource.class);
            Workload bare = Workloads.borrows((DataSource) AopProxyUtils.getSingletonTarget(bean));
            addRow(IDLE_JOBS + " idle jobs", bare, TIME, List.of(bare::run, Workloads.borrows(bean)::run));
        }
    }

    /** This and the later tests come last, because other classes make the JVM compile the shared code anew. */
    @Test
    @Order(6)
    void over_tls(@TempDir Path folder) throws Exception {
        ServerCertificate certificate = ServerCertificate.of(folder, "ip:127.0.0.1");
        server.certificate(certificate.certificate(), certificate.key());
        compare("TLS", server.url() + "&sslmode=require", Workloads::brief, TIME.multipliedBy(3));
    }

    @ParameterizedTest
    @EnumSource
    @Order(7)
    void on_mariadb_and_mysql(MySqlServer.Make make) throws Exception {
        try (MySqlServer other = MySqlServer.start(make);
                SlowLink link = new SlowLink(other.port(), DELAY);
                Connection own = DriverManager.getConnection(other.url());
                Statement statement = own.createStatement()) {
            statement.execute(Workloads.TABLE_ON_MYSQL);
            Workload roundTrip = Workloads.roundTrips(statement);
            try (Application application = new Application(other.url())) {
                List<Workload> works = new Workloads(application.context).brief();
                for (Workload work : works) {
                    application.addRow(make.name(), work, FIRST_WARM_UP, job -> () -> job.call(work::run));
                }
                for (Workload write : works.subList(1, works.size())) {
                    application.addRow(
                            make + " - 2 round trips",
                            write,
                            Duration.ZERO,
                            job -> () -> job.call(() -> write.run()
                                    - roundTrip.run() * (Term.current().isPresent() ? 2 : 0)));
                }
            }
            compare(make + ", 0.5 ms", other.url(link.port()), Workloads::brief, Duration.ZERO);
        }
    }

    private static void compare(
            String setting,
            String url,
            Function<Workloads, List<Workload>> chosen,
            Duration warmUp,
            String... properties)
            throws Exception {
        try (Application application = new Application(url, properties)) {
            for (Workload work : chosen.apply(new Workloads(application.context))) {
                application.addRow(setting, work, warmUp, job -> () -> job.call(work::run));
            }
        }
    }

    private static void addRow(String setting, Workload work, Duration warmUp, List<Callable<Double>> sides)
            throws Exception {
        new JdbcTemplate(new DriverManagerDataSource(server.url()))
                .execute("vacuum full item"); // earlier updates would slow it
        Turns.take(warmUp, sides);
        rows.add(String.format(
                "| %-23s | %-28s | %s |",
                setting, work.name(), Turns.take(TIME, sides).cells()));
    }

    /** A running application with a plain job, one of Highlander and one of ShedLock. */
    private static final class Application implements AutoCloseable {
        final ConfigurableApplicationContext context;
        private final List<Worker> jobs;

        /** In a new namespace, the job has no record and so runs at once. */
        Application(String url, String... properties) throws Exception {
            context = TwoJobs.application()
                    .sources(ShedLockJob.class)
                    .properties("spring.datasource.url=" + url, "highlander.namespace=" + UUID.randomUUID())
                    .properties("highlander.when-stuck=halt")
                    .properties(properties)
                    .run();
            TwoJobs two = TwoJobs.of(context);
            Worker ofShedLock = context.getBean(ShedLockJob.class).worker();
            jobs = List.of(two.plain, two.annotated, ofShedLock);
            ofShedLock.call(() -> {
                LockAssert.assertLocked();
                return true;
            });
            assertThat(two.annotated.call(
                            () -> Thread.currentThread().toString().startsWith("VirtualThread")))
                    .isEqualTo(context.getEnvironment().containsProperty("spring.threads.virtual.enabled"));
        }

        void addRow(String setting, Workload work, Duration warmUp, Function<Worker, Callable<Double>> side)
                throws Exception {
            DatabaseCostTest.addRow(
                    setting, work, warmUp, jobs.stream().map(side).toList());
        }

        @Override
        public void close() {
            jobs.forEach(Worker::close);
            context.close();
        }
    }
}

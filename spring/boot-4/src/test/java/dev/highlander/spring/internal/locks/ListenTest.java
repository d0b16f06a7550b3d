package dev.highlander.spring.internal.locks;

import static dev.highlander.spring.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.testlog.LogOfFailures;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** {@code highlander.listen} reaches the lock services. Their own tests show that a killed process is replaced without a settle. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no fast takeover.")
class ListenTest {
    private static final Duration LEASE = Duration.ofSeconds(8);
    private static final String RUNS = "the relay runs";

    static class Relay {
        final CountDownLatch began = new CountDownLatch(1);

        @ClusterSingleton("relay")
        void relay() throws InterruptedException {
            began.countDown();
            new CountDownLatch(1).await();
        }
    }

    /** Another instance, which lives until its input ends. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] args) {
            application(args[0], args[1]).run(context -> {
                context.getBean(Relay.class).began.await();
                System.out.println(RUNS);
                System.in.readAllBytes();
            });
        }
    }

    private static ApplicationContextRunner application(String url, String locks) {
        return Fakes.plain()
                .withPropertyValues("highlander.listen=auto", "highlander.locks=" + locks, "highlander.lease=" + LEASE)
                .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
                .withBean(Relay.class);
    }

    @Test
    @Tag("thorough")
    void on_postgres_the_standby_watches_the_process_of_the_holder() throws Exception {
        assertWatches("postgres");
    }

    @Test
    @Tag("thorough")
    void on_tables_the_standby_watches_the_process_of_the_holder() throws Exception {
        assertWatches("jdbc");
    }

    private static void assertWatches(String locks) throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        String url = server.url(server.newDatabase());
        Process holder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName(),
                        url,
                        locks)
                .redirectError(LogOfFailures.ofChild())
                .start();
        try {
            assertThat(holder.inputReader(StandardCharsets.UTF_8).lines().anyMatch(RUNS::equals))
                    .isTrue();
            application(url, locks).run(context -> {
                Locks standby = context.getBean(Locks.class);
                await().atMost(Duration.ofMinutes(2)).until(() -> lifelines(standby) > 0);
            });
        } finally {
            holder.destroyForcibly();
        }
    }

    private static long lifelines(Locks locks) {
        return locks instanceof JdbcLocks tables ? tables.lifelines() : ((PostgresLocks) locks).lifelines();
    }

    @Test
    void a_wrong_value_is_refused() {
        assertRefused(
                Fakes.plain().withPropertyValues("highlander.listen=true"), "auto:7000", "Change highlander.listen");
    }

    @Test
    void a_named_address_that_is_taken_is_refused() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            for (String kind : List.of("", "tables:")) {
                assertRefused(
                        Fakes.plain()
                                .withPropertyValues(
                                        "highlander.url=" + kind + "jdbc:postgresql://" + address + "/unused",
                                        "highlander.listen=" + address),
                        address,
                        "Change highlander.listen");
            }
        }
    }

    @Test
    void lock_files_ignore_it_so_that_a_profile_for_development_may_choose_them(@TempDir Path directory) {
        Fakes.plain()
                .withPropertyValues("highlander.url=" + directory.toUri(), "highlander.listen=auto")
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(LocalLocks.class));
    }
}

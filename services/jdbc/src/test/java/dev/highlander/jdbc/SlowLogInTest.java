package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Hold;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Each log-in takes longer than a request may, as with a URL whose first host is silent. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class SlowLogInTest {
    @Test
    @Tag("thorough")
    void is_given_up_by_a_program_that_only_looks() throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Visitor visitor =
                    Visitor.of("tables:jdbc:postgresql://127.0.0.1:" + frozen.getLocalPort() + "/app?sslmode=disable");

            assertThatThrownBy(visitor::read)
                    .isInstanceOf(LocksUnavailableException.class)
                    .hasMessageEndingWith("[NO_REPLY]");
        }
    }

    @Test
    @Tag("thorough")
    void passes_a_frozen_host_of_postgres() throws Exception {
        assertPassesFrozenHost(PostgresServer.shared(18));
    }

    @Test
    @Tag("thorough")
    void passes_a_frozen_host_of_mysql() throws Exception {
        Assumptions.assumeTrue(Make.MYSQL.isInstalled(), Make.MYSQL.missing());
        try (MySqlServer server = MySqlServer.start(Make.MYSQL)) {
            assertPassesFrozenHost(server);
        }
    }

    /** The kernel of a frozen server still accepts connections, and so does a proxy in front of a dead one. */
    private static void assertPassesFrozenHost(LocalServer server) throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String url = server.url(server.port()).replace("//", "//127.0.0.1:" + frozen.getLocalPort() + ",");
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> {
                        try (Connection connection = new UrlConnector(url, new Properties()).open()) {
                            assertThat(connection.getNetworkTimeout())
                                    .as("the limit for statements")
                                    .isZero();
                        }
                    });
        }
    }

    @Test
    void serves_a_later_request() {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch later = new CountDownLatch(1);
        AtomicInteger logIns = new AtomicInteger();
        DataSource slow = (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, arguments) -> {
                    if (!method.getName().equals("getConnection")) {
                        return false;
                    }
                    (logIns.incrementAndGet() == 1 ? first : later).await();
                    return DriverManager.getConnection("jdbc:h2:mem:slow");
                });
        try (ManualTime time = ManualTime.running();
                JdbcLocks locks =
                        JdbcLocks.builder().dataSource(slow).time(time).connect()) {
            time.advance(Duration.ofSeconds(12));
            Nodes.awaitProblem(locks, "NO_REPLY");

            first.countDown();

            assertThat(Nodes.awaitCondition(locks, Condition::isReached)).isEqualTo(Condition.ready());
            later.countDown();
        }
    }

    @Test
    void is_overtaken_by_another_while_a_hold_is_interrupted() throws Exception {
        CountDownLatch over = new CountDownLatch(1);
        AtomicInteger logIns = new AtomicInteger();
        AtomicReference<Connection> latest = new AtomicReference<>();
        DataSource secondHangs = (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, arguments) -> {
                    if (!method.getName().equals("getConnection")) {
                        return false;
                    }
                    if (logIns.incrementAndGet() == 2) {
                        over.await();
                    }
                    Connection opened = DriverManager.getConnection("jdbc:h2:mem:overtaken;DB_CLOSE_DELAY=-1");
                    latest.set(opened);
                    return opened;
                });
        try (ManualTime time = ManualTime.running();
                JdbcLocks locks =
                        JdbcLocks.builder().dataSource(secondHangs).time(time).connect()) {
            Claimed holder = new Claimed(locks, "relay");
            Hold hold = holder.await();
            latest.get().close();
            time.advance(Duration.ofSeconds(1));
            await().atMost(Duration.ofMinutes(1)).until(() -> hold.isInterrupted() || logIns.get() >= 3);

            time.advance(Duration.ofMillis(500));

            await().atMost(Duration.ofMinutes(1)).until(() -> logIns.get() >= 3 && !hold.isInterrupted());
            assertThat(holder.isLost()).isFalse();
            holder.end();
            over.countDown();
        }
    }

    /** The first request has ten seconds, since it logs in. */
    @Test
    void is_given_up_after_ten_seconds() {
        CountDownLatch over = new CountDownLatch(1);
        DataSource silent = (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, arguments) -> {
                    if (method.getName().equals("getConnection")) {
                        over.await();
                        throw new SQLException("The test is over");
                    }
                    return false;
                });
        try (ManualTime time = ManualTime.running();
                JdbcLocks locks =
                        JdbcLocks.builder().dataSource(silent).time(time).connect()) {
            time.advance(Duration.ofSeconds(10).minusNanos(1));
            assertThat(locks.condition().problem()).isEmpty();

            time.advance(Duration.ofNanos(1));
            assertThat(locks.condition().problem())
                    .map(Problem::what)
                    .hasValueSatisfying(what -> assertThat(what).contains("10 s"));
            over.countDown();
        }
    }
}

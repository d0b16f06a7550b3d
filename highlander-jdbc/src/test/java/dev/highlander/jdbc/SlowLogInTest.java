package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.Proxy;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Each log-in takes longer than a request may, as with a URL whose first host is silent. */
final class SlowLogInTest {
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
}

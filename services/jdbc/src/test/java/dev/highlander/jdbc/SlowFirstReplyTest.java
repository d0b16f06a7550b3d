package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** The first request has ten seconds, since it logs in. */
final class SlowFirstReplyTest {
    @Test
    void is_given_up_after_the_time_that_the_message_names() {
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
                    .hasValueSatisfying(what -> assertThat(what).endsWith(" sent no reply within 10 s."));
            over.countDown();
        }
    }
}

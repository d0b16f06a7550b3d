package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.testkit.ManualTime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A proxy sends reads to a replica and writes to the primary, so the primary confirms no heartbeat. */
final class SplitReadsTest {
    private static final String PRIMARY = "jdbc:h2:mem:primary";

    private final AtomicInteger reads = new AtomicInteger();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void are_reported_and_flood_no_database(boolean isPortable) throws Exception {
        CompletableFuture<String> reported = new CompletableFuture<>();
        JdbcLocks.Builder builder = JdbcLocks.builder();
        try (Connection primary = withTables(PRIMARY);
                Connection replica = withTables("jdbc:h2:mem:replica");
                ManualTime time = ManualTime.running();
                JdbcLocks locks = (isPortable ? builder.portable() : builder)
                        .dataSource(behindProxy(replica))
                        .lease(Lease.of(Duration.ofSeconds(1))) // closing waits so long, since time stands still
                        .time(time)
                        .connect()) {
            var _ = locks.listen(condition -> report(condition, reported));
            report(locks.condition(), reported);

            assertThat(reported.get(1, TimeUnit.MINUTES)).isEqualTo("READS_ELSEWHERE");
            assertThat(reads).as("looks at the server while no time passes").hasValue(1);
            assertThat(primary.isValid(1)).isTrue();
        }
    }

    private static void report(Condition condition, CompletableFuture<String> reported) {
        condition.problem().ifPresent(problem -> reported.complete(problem.code()));
    }

    private static Connection withTables(String url) throws Exception {
        Connection connection = DriverManager.getConnection(url);
        TablesTest.open(connection).execute(new Request.ReadServer());
        return connection;
    }

    private DataSource behindProxy(Connection replica) {
        return (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (self, method, arguments) -> method.getName().equals("getConnection")
                        ? split(DriverManager.getConnection(PRIMARY), replica)
                        : false);
    }

    private Connection split(Connection primary, Connection replica) {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                    boolean isRead = method.getName().equals("prepareStatement")
                            && arguments[0].toString().startsWith("select settled");
                    if (isRead) {
                        reads.incrementAndGet();
                    }
                    try {
                        return method.invoke(isRead ? replica : primary, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}

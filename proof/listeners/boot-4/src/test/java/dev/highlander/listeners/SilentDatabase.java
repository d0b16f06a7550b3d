package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Term;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.listeners.ListenerContract.Instance;
import dev.highlander.lock.Lease;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/** A real database that falls silent in the middle of a handler's statement, as an old primary does in a failover. */
final class SilentDatabase implements AutoCloseable {
    /** Ends before the halt, which would take the tests with it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    final SilentProxy wire;
    final String url;
    private volatile boolean isInStatement;

    SilentDatabase() {
        this(PostgresServer.shared(18), PostgresServer.shared(18)::url);
    }

    SilentDatabase(LocalServer server, IntFunction<String> urlAtPort) {
        wire = new SilentProxy(server.port());
        url = urlAtPort.apply(wire.port());
    }

    /** The pool has no timeout that would end a wait within a test. */
    static class Beans {
        @Bean
        HikariDataSource pool(@Value("${database}") String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setConnectionTimeout(Duration.ofMinutes(5).toMillis());
            return pool;
        }
    }

    /** The properties of an instance that halts, and has {@link Beans}. */
    String[] properties(String... further) {
        return Stream.concat(Stream.of("database=" + url, "highlander.when-stuck=halt"), Stream.of(further))
                .toArray(String[]::new);
    }

    static DataSourceTransactionManager transactionsOf(Instance instance) {
        return new DataSourceTransactionManager(poolOf(instance));
    }

    static HikariDataSource poolOf(Instance instance) {
        return instance.context.getBean(HikariDataSource.class);
    }

    /** Makes the handler wait for this database where it would wait for the test. */
    FakeLocks.FakeHold grantUntilSilence(Instance instance) {
        instance.handler.waitsIn = () -> new JdbcTemplate(poolOf(instance))
                .execute((ConnectionCallback<Boolean>) connection -> waitInStatement(connection, instance.handler));
        FakeLocks.FakeHold hold = instance.grant();
        Handler.pass(instance.handler.isHolding);
        return hold;
    }

    private boolean waitInStatement(Connection connection, Handler handler) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            isInStatement = true;
            wire.silence(true, true);
            handler.isHolding.countDown();
            return statement.execute("select 1");
        } finally {
            isInStatement = false;
        }
    }

    /** Checks that a lost key ends the items of the message 3, and that the next term gets that message. */
    void assertCutItemsComeAgain(Instance instance) {
        List<Integer> begun = new CopyOnWriteArrayList<>();

        assertIsOutlived(instance, grantUntilItems(instance, begun));
        assertThat(begun).containsExactly(1);
    }

    /** Gives the message 3 two items, of which the first lasts as long as the term. */
    static FakeLocks.FakeHold grantUntilItems(Instance instance, List<Integer> begun) {
        instance.handler.holds = 3;
        instance.handler.waitsIn = () -> {
            Term term = instance.singleton().term().orElseThrow();
            try {
                term.forEach(List.of(1, 2), new SimpleAsyncTaskExecutor(), 1, item -> {
                    begun.add(item);
                    instance.handler.isHolding.countDown();
                    soon().until(() -> !term.isHeld());
                });
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        };
        FakeLocks.FakeHold hold = instance.grant();
        Handler.pass(instance.handler.isHolding);
        return hold;
    }

    /** Checks that the silence at the message 3 ends in a stop, and that the next term of the same instance gets that message. */
    void assertIsOutlived(Instance instance) {
        instance.handler.holds = 3;
        assertIsOutlived(instance, grantUntilSilence(instance));
    }

    void assertIsOutlived(Instance instance, FakeLocks.FakeHold hold) {
        try {
            loseKeyUntilReleased(instance, hold);
            if (isInStatement) {
                throw new AssertionError("The key has left before its handler.");
            }
        } finally {
            instance.handler.holds = -1;
            wire.heal();
        }
        instance.grant();
        soon().until(() -> instance.handler.handled.containsAll(ListenerContract.numbers(0, ListenerContract.BACKLOG)));
    }

    static void loseKeyUntilReleased(Instance instance, FakeLocks.FakeHold hold) {
        loseKey(instance, hold);
        soon().atMost(TIMEOUT).until(hold::isReleased);
    }

    /** Sets the deadline so that the kill comes in a second, and the halt 36 s after that. */
    static void loseKey(Instance instance, FakeLocks.FakeHold hold) {
        Lease lease = instance.locks.guarantee().lease().orElseThrow();
        hold.deadBy(Time.system().nanos()
                + lease.margin()
                + lease.stopBudget() / 5
                + Duration.ofSeconds(1).toNanos());
        instance.loseKey();
    }

    @Override
    public void close() {
        wire.close();
    }
}

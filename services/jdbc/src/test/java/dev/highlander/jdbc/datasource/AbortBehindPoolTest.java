package dev.highlander.jdbc.datasource;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.CarelessHandle;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.connection.LogIns;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.tomcat.jdbc.pool.ConnectionPool;
import org.apache.tomcat.jdbc.pool.JdbcInterceptor;
import org.apache.tomcat.jdbc.pool.PooledConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An abort reaches the driver, but only while the connection is borrowed. */
@Tag("slow")
class AbortBehindPoolTest {
    private final Connection driver;
    private final CarelessHandle handle;

    AbortBehindPoolTest() throws SQLException {
        driver = DriverManager.getConnection(PostgresServer.shared(18).url());
        handle = new CarelessHandle(driver);
    }

    @AfterEach
    void close() throws SQLException {
        driver.close();
    }

    @Test
    void the_end_of_a_term_aborts_the_driver_and_the_pool_gets_its_connection_back() throws Exception {
        Connection tied = TiedConnectionTest.inOneTerm(() -> TermDataSource.tie(handle.connection()));

        tied.close();

        await().atMost(1, MINUTES).until(handle::isReturned);
        assertThat(driver.isClosed()).isTrue();
    }

    @Test
    void the_end_of_a_session_on_tables_aborts_the_driver_and_the_pool_gets_its_connection_back() throws Exception {
        LogIns.close(handle.connection(), true);

        assertThat(driver.isClosed()).isTrue();
        assertThat(handle.isReturned()).isTrue();
    }

    @Test
    void a_connection_that_is_back_in_its_pool_is_left_alone() throws Exception {
        Connection tied = TiedConnectionTest.inOneTerm(() -> {
            Connection taken = TermDataSource.tie(handle.connection());
            handle.connection().close(); // as a transaction manager does
            return taken;
        });

        tied.close();
        LogIns.close(handle.connection(), true);

        assertThat(driver.isValid(60)).isTrue();
    }

    /** The abort of H2 does nothing, and Tomcat's pool neither rolls back nor tests a connection that comes back. */
    @ParameterizedTest
    @ValueSource(strings = {"org.h2.Driver", "org.postgresql.Driver"})
    void the_next_borrower_inherits_nothing_of_a_connection_that_was_aborted_in_a_call(String driverClass)
            throws Exception {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setUrl(
                driverClass.contains("h2")
                        ? "jdbc:h2:mem:survives"
                        : PostgresServer.shared(18).url());
        pool.setDriverClassName(driverClass);
        pool.setInitialSize(1);
        pool.setMaxActive(1);
        pool.setJdbcInterceptors(StallingCommit.class.getName());
        StallingCommit.begun = new CompletableFuture<>();
        StallingCommit.mayEnd = new CompletableFuture<>();
        Connection tied = TiedConnectionTest.inOneTerm(() -> {
            Connection taken = TermDataSource.ofPool(pool).getConnection();
            taken.setAutoCommit(false);
            Callable<Boolean> commit = () -> {
                try {
                    taken.commit();
                    return true;
                } finally {
                    StallingCommit.mayEnd.complete(true); // when the cut has given up, and so after its abort
                }
            };
            new Thread(new FutureTask<>(commit)).start();
            StallingCommit.begun.join();
            return taken;
        });

        tied.close();

        try (Connection next = pool.getConnection()) {
            assertThat(next.isValid(60)).isTrue();
            assertThat(next.getAutoCommit()).isTrue();
        } finally {
            pool.close();
        }
    }

    public static final class StallingCommit extends JdbcInterceptor {
        static volatile CompletableFuture<Boolean> begun;
        static volatile CompletableFuture<Boolean> mayEnd;

        @Override
        public void reset(ConnectionPool pool, PooledConnection connection) {}

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (!method.getName().equals("commit")) {
                return super.invoke(proxy, method, arguments);
            }
            begun.complete(true);
            return mayEnd.join();
        }
    }

    /** Under JTA, the rollback follows the close. It would wait for a frozen server, or lend the connection out before its abort. */
    @Test
    void a_task_that_closes_its_connection_after_a_loss_waits_for_the_abort() throws Exception {
        CompletableFuture<Boolean> aborted = new CompletableFuture<>();
        try (FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofMinutes(1)))
                        .automatic();
                Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT)) {
            highlander.run("relay", term -> {
                Connection tied = TermDataSource.tie(handle.connection());
                long limit = System.nanoTime() + Duration.ofSeconds(1).toNanos();
                locks.lose(Key.of("relay"), Loss.DISCONNECTED);
                while (term.isHeld()) {
                    Thread.onSpinWait();
                }
                tied.close();
                // A pause of the machine can use up the wait.
                aborted.complete(driver.isClosed() || System.nanoTime() - limit > 0);
            });
            assertThat(aborted.get(1, MINUTES)).isTrue();
        }
    }
}

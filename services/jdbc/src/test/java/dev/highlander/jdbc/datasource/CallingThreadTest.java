package dev.highlander.jdbc.datasource;

import static dev.highlander.jdbc.datasource.TiedConnectionTest.inOneTerm;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.loan.DetachedCall;
import dev.highlander.jdbc.internal.loan.HandlerScope;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call changes threads only if nothing else could end it, and never if the code below may depend on its thread. */
@Tag("slow")
class CallingThreadTest {
    private final String url = PostgresServer.shared(18).url();
    private final HikariDataSource hikari = new HikariDataSource();
    private final org.apache.tomcat.jdbc.pool.DataSource tomcat = new org.apache.tomcat.jdbc.pool.DataSource();
    private final DataSource database = TermDataSource.of(hikari);

    CallingThreadTest() {
        hikari.setJdbcUrl(url);
        hikari.setMaximumPoolSize(1);
        tomcat.setUrl(url);
        tomcat.setDriverClassName("org.postgresql.Driver");
        tomcat.setInitialSize(1);
    }

    @AfterEach
    void close() {
        hikari.close();
        tomcat.close();
    }

    @Test
    void on_hikari_and_postgres_only_a_request_that_is_large_now_is_detached() throws Exception {
        inOneTerm(() -> {
            try (Connection connection = database.getConnection();
                    PreparedStatement fails = connection.prepareStatement("delete from missing where a = ?")) {
                fails.setString(1, "x".repeat(100_000));
                assertThat(isDetached(fails::execute)).isTrue();
                assertThat(isDetached(fails::execute)).isTrue();
                fails.setString(1, "x".repeat(1_000));
                assertThat(isDetached(fails::execute)).isFalse();
                for (int i = 0; i < 100; i++) {
                    fails.addBatch();
                }
                return assertThat(isDetached(fails::executeBatch)).isTrue();
            }
        });
    }

    @Test
    void a_pool_with_only_its_own_hooks_detaches_only_the_calls_that_may_reach_the_server() throws Exception {
        tomcat.setJdbcInterceptors(
                "ConnectionState; org.apache.tomcat.jdbc.pool.interceptor.StatementFinalizer(trace=false)");
        inOneTerm(() -> {
            try (Connection connection = TermDataSource.of(tomcat).getConnection();
                    Statement statement = connection.createStatement()) {
                assertThat(isDetached(() -> statement.setFetchSize(-1))).isFalse();
                return assertThat(isDetached(() -> statement.execute("wrong"))).isTrue();
            }
        });
    }

    @Test
    void a_hook_stays_on_its_thread_unless_the_application_says_that_it_need_not() throws Exception {
        AtomicReference<Thread> validator = new AtomicReference<>();
        tomcat.setTestOnBorrow(true);
        tomcat.setValidationInterval(0);
        tomcat.setValidator((connection, action) -> {
            validator.set(Thread.currentThread());
            return true;
        });
        Predicate<DataSource> staysInPlace =
                source -> !detachesCommit(source) && validator.get() == Thread.currentThread();
        Term term = inOneTerm(() -> {
            assertThat(staysInPlace).accepts(TermDataSource.of(tomcat)).rejects(TermDataSource.ofPool(tomcat));
            return Term.current().orElseThrow();
        });

        HandlerScope handler = HandlerScope.bind(term, () -> false);
        try {
            assertThat(staysInPlace).accepts(TermDataSource.of(tomcat)).rejects(TermDataSource.ofPool(tomcat));
        } finally {
            handler.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void so_does_a_wrapper_below_the_pool(boolean unwraps) throws Exception {
        hikari.setJdbcUrl(null);
        hikari.setDataSource(WrappingSource.of(url, unwraps));

        assertThat(inOneTerm(() -> detachesCommit(database))).isFalse();
        assertThat(inOneTerm(() -> detachesCommit(TermDataSource.ofPool(hikari))))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:hsqldb:mem:threads", "jdbc:sqlite::memory:"})
    void an_untested_driver_is_no_wrapper(String ofDriver) throws Exception {
        hikari.setJdbcUrl(ofDriver);
        inOneTerm(() -> {
            try (Connection connection = database.getConnection()) {
                return assertThat(isDetached(() -> connection.prepareStatement("wrong")))
                        .isTrue();
            }
        });
    }

    @Test
    void a_data_source_below_the_pool_may_lack_an_optional_library() throws Exception {
        hikari.setJdbcUrl(null);
        hikari.setDataSource(PartlyLinkedSource.of(url));
        tomcat.setDataSource(PartlyLinkedSource.of(url));

        assertThat(inOneTerm(() -> detachesCommit(database))).isFalse();
        assertThat(inOneTerm(() -> detachesCommit(TermDataSource.of(tomcat)))).isTrue();
    }

    @Test
    void the_drivers_default_query_timeout_keeps_calls_detached() throws Exception {
        hikari.addDataSourceProperty("queryTimeout", "60");

        assertThat(inOneTerm(() -> detachesCommit(database))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"'', true", "&sslmode=allow, true", "&sslMode=disable, true", "&sslmode=disable, false"})
    void so_does_a_socket_timeout_while_it_is_set_unless_tls_is_disabled(String option, boolean detaches)
            throws Exception {
        hikari.setJdbcUrl(url + "&socketTimeout=60" + option);
        inOneTerm(() -> {
            try (Connection connection = database.getConnection()) {
                assertThat(isDetached(connection::commit)).isEqualTo(detaches);
                connection.setNetworkTimeout(Runnable::run, 0);
                assertThat(isDetached(connection::commit)).isFalse();
                connection.setNetworkTimeout(Runnable::run, 60_000);
                return assertThat(isDetached(connection::commit)).isEqualTo(detaches);
            }
        });
    }

    @Test
    void the_thread_of_a_borrow_has_the_key_in_its_name() throws Exception {
        CompletableFuture<String> name = new CompletableFuture<>();
        tomcat.setTestOnBorrow(true);
        tomcat.setValidationInterval(0);
        tomcat.setValidator(
                (connection, action) -> name.complete(Thread.currentThread().getName()) || name.isDone());

        inOneTerm(() -> {
            Thread.currentThread().setName("scheduling-1");
            return detachesCommit(TermDataSource.ofPool(tomcat));
        });

        assertThat(name.join()).contains("scheduling-1", "tied");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void another_thread_can_cancel_or_close_a_statement_that_runs_in_place(boolean closes) throws Exception {
        String sleep = "select pg_sleep(600), " + closes;
        inOneTerm(() -> {
            try (Connection connection = database.getConnection()) {
                Statement statement = connection.createStatement();
                FutureTask<Boolean> other = new FutureTask<>(() -> {
                    awaitStatement(sleep);
                    (closes ? statement : (AutoCloseable) statement::cancel).close();
                    return true;
                });
                new Thread(other).start();
                assertThat(catchThrowable(() -> statement.execute(sleep)))
                        .hasFieldOrPropertyWithValue("SQLState", "57014");
                assertThat(connection.createStatement().execute("select pg_sleep(0.2)"))
                        .isTrue();
                return other.get();
            }
        });
    }

    @Test
    void an_interrupt_does_not_break_the_statement_of_a_virtual_thread() throws Exception {
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        inOneTerm(() -> {
            try (Connection connection = database.getConnection()) {
                Future<Boolean> statement = threads.submit(() -> {
                    Thread.currentThread().interrupt();
                    return connection.createStatement().execute("select pg_sleep(0.1)");
                });
                return assertThat(statement.get()).isTrue();
            }
        });
    }

    private void awaitStatement(String sql) throws SQLException {
        try (Connection admin = DriverManager.getConnection(url);
                PreparedStatement query = admin.prepareStatement(
                        "select from pg_stat_activity where query = ? and wait_event = 'PgSleep'")) {
            query.setString(1, sql);
            await().atMost(2, TimeUnit.MINUTES).until(() -> query.executeQuery().next());
        }
    }

    /** A commit fails in autocommit. */
    private static boolean detachesCommit(DataSource source) {
        try (Connection connection = source.getConnection()) {
            return isDetached(connection::commit);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** The stack of the driver's exception shows on which thread it was called. */
    private static boolean isDetached(ThrowingCallable failing) {
        return Stream.of(catchThrowable(failing).getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(DetachedCall.class.getName()));
    }
}

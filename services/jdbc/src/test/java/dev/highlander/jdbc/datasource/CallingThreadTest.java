package dev.highlander.jdbc.datasource;

import static dev.highlander.jdbc.datasource.TiedConnectionTest.inOneTerm;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.embedded.Pool;
import dev.highlander.embedded.Pool.LogIn;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.jdbc.internal.loan.DetachedCall;
import dev.highlander.jdbc.internal.loan.HandlerScope;
import dev.highlander.jdbc.internal.loan.KnownPool;
import dev.highlander.jdbc.internal.loan.Lender;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.ByteArrayInputStream;
import java.net.SocketException;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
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
import org.junit.jupiter.params.provider.EnumSource;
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

    @ParameterizedTest
    @EnumSource(names = {"HIKARI", "TOMCAT", "DBCP", "C3P0"})
    void on_each_known_pool_only_a_stream_or_a_query_timeout_detaches_a_statement(Pool kind) throws Exception {
        String[] login = URI.create(PostgresServer.shared(18).libpqUrl("postgres"))
                .getUserInfo()
                .split(":", 2);
        DataSource pool = kind.open(new LogIn(url + "&socketTimeout=60", login[0], login[1]), Map.of());
        try (AutoCloseable _ =
                pool instanceof org.apache.tomcat.jdbc.pool.DataSource own ? own::close : (AutoCloseable) pool) {
            inOneTerm(() -> {
                try (Connection connection = TermDataSource.of(pool).getConnection();
                        PreparedStatement fails = connection.prepareStatement("delete from missing where a = ?")) {
                    fails.setString(1, "x".repeat(100_000));
                    assertThat(isDetached(fails::execute)).isFalse();
                    fails.setQueryTimeout(60);
                    assertThat(isDetached(fails::execute)).isTrue();
                    fails.setQueryTimeout(0);
                    fails.addBatch();
                    assertThat(isDetached(fails::executeBatch)).isFalse();
                    fails.setBinaryStream(1, new ByteArrayInputStream(new byte[1]), 1);
                    return assertThat(isDetached(fails::execute)).isTrue();
                }
            });
        }
    }

    @Test
    void a_pools_own_hooks_do_not_keep_a_call_in_place() throws Exception {
        tomcat.setJdbcInterceptors(
                "ConnectionState; org.apache.tomcat.jdbc.pool.interceptor.StatementFinalizer(trace=false)");
        tomcat.setUrl(url + "&queryTimeout=60");
        inOneTerm(() -> {
            try (Connection connection = TermDataSource.of(tomcat).getConnection();
                    Statement statement = connection.createStatement()) {
                assertThat(isDetached(() -> statement.setFetchSize(-1))).isFalse();
                return assertThat(isDetached(() -> statement.execute("wrong"))).isTrue();
            }
        });
    }

    /** A machine that pauses can make any single borrow come too late, so the test repeats it. */
    @Test
    void a_borrow_from_hikari_is_detached_only_if_the_pool_may_check_or_wait() throws Exception {
        AtomicReference<Thread> borrower = new AtomicReference<>();
        Lender lender = new Lender(hikari, KnownPool.HIKARI, false, TermFence.Mode.DEFAULT, false);
        Callable<Boolean> borrowsInPlace = () -> {
            lender.lend(() -> {
                        borrower.set(Thread.currentThread());
                        return hikari.getConnection();
                    })
                    .close();
            return borrower.get() == Thread.currentThread();
        };
        inOneTerm(() -> {
            assertThat(borrowsInPlace.call()).as("before the pool has started").isFalse();
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(1, TimeUnit.MINUTES)
                    .until(borrowsInPlace);
            long idle = System.nanoTime();
            await().until(() -> System.nanoTime() - idle > 300_000_000L);
            return assertThat(borrowsInPlace.call())
                    .as("just before the pool checks it")
                    .isFalse();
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
    void a_wrapper_below_the_pool_stays_on_its_thread_unless_the_application_says_that_it_need_not(boolean unwraps)
            throws Exception {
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
        assertThat(inOneTerm(() -> detachesCommit(TermDataSource.of(tomcat)))).isFalse();
    }

    @Test
    void the_drivers_default_query_timeout_keeps_calls_detached() throws Exception {
        hikari.addDataSourceProperty("queryTimeout", "60");

        assertThat(inOneTerm(() -> detachesCommit(database))).isTrue();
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
                    awaitStatement(sleep, "PgSleep");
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
    void a_graceful_stop_lets_the_statements_of_a_virtual_thread_finish_in_place() throws Exception {
        String waits = "select pg_advisory_xact_lock(20270109)";
        CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
        try (FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofHours(1)))
                        .automatic();
                Connection blocker = DriverManager.getConnection(url)) {
            blocker.setAutoCommit(false);
            blocker.createStatement().execute(waits);
            CompletableFuture<Thread> thread = new CompletableFuture<>();
            Highlander node = Highlander.with(locks);
            ChildSpec task = node.task("report", _ -> {
                thread.complete(Thread.currentThread());
                try (Connection connection = database.getConnection()) {
                    connection.createStatement().execute(waits);
                    assertThat(isDetached(() -> connection.createStatement().execute("wrong")))
                            .isFalse();
                    ResultSet row = connection.createStatement().executeQuery("select pg_sleep(0.05)");
                    row.next();
                    row.getObject(1); // the driver asks the server about its type
                    isInterrupted.complete(Thread.currentThread().isInterrupted());
                } catch (SQLException | AssertionError e) {
                    isInterrupted.completeExceptionally(e);
                }
            });
            Singleton singleton = node.start(
                    Key.of("report"),
                    task.threads(Thread.ofVirtual().factory()).shutdown(Shutdown.grace(Duration.ofMinutes(2))));
            awaitStatement(waits, "advisory");

            Thread stopper = Thread.ofPlatform().start(singleton::close);
            await().atMost(1, TimeUnit.MINUTES).until(() -> singleton.state() == State.STOPPING);
            await().during(Duration.ofMillis(200)).until(() -> !thread.join().isInterrupted());
            blocker.rollback();

            assertThat(isInterrupted.get(2, TimeUnit.MINUTES)).isTrue();
            stopper.join();
        }
    }

    @Test
    void the_applications_own_interrupt_breaks_the_statement_of_a_virtual_thread_as_in_plain_code() throws Exception {
        inOneTerm(() -> {
            try (Connection connection = database.getConnection();
                    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<Boolean> statement = threads.submit(() -> {
                    Thread.currentThread().interrupt();
                    return connection.createStatement().execute("select pg_sleep(0.1)");
                });
                return assertThat(catchThrowable(statement::get)).hasRootCauseInstanceOf(SocketException.class);
            }
        });
    }

    private void awaitStatement(String sql, String event) throws SQLException {
        try (Connection admin = DriverManager.getConnection(url);
                PreparedStatement query =
                        admin.prepareStatement("select from pg_stat_activity where query = ? and wait_event = ?")) {
            query.setString(1, sql);
            query.setString(2, event);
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

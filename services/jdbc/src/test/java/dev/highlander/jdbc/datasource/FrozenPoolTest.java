package dev.highlander.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.jdbc.internal.loan.HandlerScope;
import dev.highlander.jdbc.internal.loan.KnownPool;
import dev.highlander.jdbc.internal.loan.Lender;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** HikariCP ignores an interrupt while it tries out dead connections. A child that waits for it must still end, or its JVM is halted. */
@Tag("slow")
class FrozenPoolTest {
    private static final Key KEY = Key.of("relay");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);
    private final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();
    private volatile boolean frozen;
    private final HikariDataSource pool = new HikariDataSource();

    FrozenPoolTest() {
        pool.setDataSource(answerer(DataSource.class, (self, method, arguments) -> connection()));
        pool.setMaximumPoolSize(1);
        pool.setConnectionTimeout(TIMEOUT.toMillis());
    }

    @AfterEach
    void close() {
        thawed.complete(true);
        locks.close();
        pool.close();
    }

    @Test
    void a_child_stops_waiting_for_it_when_its_key_is_lost() throws Exception {
        pool.getConnection().close();
        long idle = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> System.nanoTime() - idle > 600_000_000L); // HikariCP trusts it until then
        frozen = true;
        Singleton singleton = start();
        assertThat(next()).isEqualTo("is tried out");

        locks.lose(KEY, Loss.DISCONNECTED);

        assertThat(next()).asString().contains("another node");
        thawed.complete(true);
        await().atMost(TIMEOUT).until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 1); // it was given back
        singleton.close();
    }

    @Test
    void a_handler_stops_waiting_for_it_at_its_cut_off() throws Exception {
        pool.getConnection().close();
        long idle = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> System.nanoTime() - idle > 600_000_000L);
        frozen = true;
        CompletableFuture<Future<Connection>> cutOff = new CompletableFuture<>();
        Singleton singleton = start(() -> {
            FutureTask<Connection> borrow = new FutureTask<>(TermDataSource.of(pool)::getConnection);
            Term term = Term.current().orElseThrow();
            Thread.ofPlatform().daemon().start(() -> {
                HandlerScope handler = HandlerScope.bind(term, () -> !seen.isEmpty());
                borrow.run();
                handler.close();
                cutOff.complete(borrow);
            });
            return new CompletableFuture<Connection>().get();
        });

        assertThat(cutOff.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).exceptionNow())
                .hasFieldOrPropertyWithValue("SQLState", "08003");
        singleton.close();
    }

    /** The borrow has found a fresh connection, so it runs in place. The pool then checks the other one, which no abort ends. */
    @Test
    @Tag("thorough")
    void a_child_that_loses_the_race_for_a_fresh_connection_is_reported_as_stuck_and_gets_no_connection()
            throws Exception {
        pool.setMaximumPoolSize(2);
        Connection fresh = pool.getConnection();
        pool.getConnection().close();
        long idle = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> System.nanoTime() - idle > 600_000_000L);
        Lender lender = new Lender(pool, KnownPool.HIKARI, false, TermFence.Mode.DEFAULT, false);
        CompletableFuture<Connection> stolen = new CompletableFuture<>();
        Singleton singleton = start(() -> {
            fresh.close();
            Thread child = Thread.currentThread();
            while (true) { // a pause of the machine can make a borrow miss the fresh connection
                lender.lend(() -> {
                            if (Thread.currentThread().equals(child)) {
                                stolen.complete(pool.getConnection());
                                frozen = true;
                            }
                            return pool.getConnection();
                        })
                        .close();
            }
        });
        assertThat(next()).isEqualTo("is tried out");

        locks.lose(KEY, Loss.DISCONNECTED);

        await().atMost(TIMEOUT).until(() -> singleton.state() == State.STUCK);
        thawed.complete(true);
        assertThat(next()).hasFieldOrPropertyWithValue("SQLState", "08003");
        await().atMost(TIMEOUT).until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 1);
        assertThat(stolen.join().isClosed()).isFalse();
        singleton.close();
    }

    @Test
    void an_orderly_stop_ends_a_wait_for_a_free_connection() throws Exception {
        try (Connection only = pool.getConnection()) {
            assertThat(only).isNotNull();
            Singleton singleton = start();
            await().atMost(TIMEOUT).until(() -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection() == 1);

            singleton.close();

            assertThat(next())
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            refused -> assertThat(refused.getStackTrace())
                                    .as("shows where the child asked")
                                    .anySatisfy(line ->
                                            assertThat(line.getClassName()).isEqualTo(FrozenPoolTest.class.getName())))
                    .asString()
                    .contains("Interrupted");
        }
    }

    private Singleton start() throws InterruptedException {
        return start(TermDataSource.of(pool)::getConnection);
    }

    private Singleton start(Callable<Connection> borrow) throws InterruptedException {
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT); // halting would end the tests
        Singleton singleton = highlander.start(KEY, highlander.task("relay", term -> {
            try (Connection connection = borrow.call()) {
                seen.add(connection);
            } catch (SQLException e) {
                seen.add(e);
                throw e;
            }
        }));
        await().atMost(TIMEOUT).until(() -> locks.waiting(KEY) == 1);
        locks.grant(KEY);
        return singleton;
    }

    private Object next() throws InterruptedException {
        Object next = seen.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("what comes next").isNotNull();
        return next;
    }

    private Connection connection() {
        return answerer(Connection.class, (self, method, arguments) -> {
            if (frozen) {
                seen.add("is tried out");
                return thawed.join(); // which hears no interrupt, like a socket
            }
            return true;
        });
    }

    /** An object that has {@code answers}, and no others. */
    private static <T> T answerer(Class<T> type, InvocationHandler answers) {
        return type.cast(Proxy.newProxyInstance(
                FrozenPoolTest.class.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> switch (method.getName()) {
                    case "equals" -> self == arguments[0];
                    case "hashCode" -> System.identityHashCode(self);
                    case "getConnection", "isValid" -> answers.invoke(self, method, arguments);
                    default -> none(method.getReturnType());
                }));
    }

    private static Object none(Class<?> type) {
        return type == boolean.class ? (Object) false : type == int.class ? (Object) 0 : null;
    }
}

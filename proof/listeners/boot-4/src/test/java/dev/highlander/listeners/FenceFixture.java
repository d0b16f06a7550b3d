package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.singleton.ThreadTerms;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.loan.HandlerScope;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Subscription;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Each node has fake locks of its own, so an earlier term can keep its transaction open, as after the death of its machine. */
@ResourceLock("the log and the threads of the fence")
abstract class FenceFixture {
    static final String BILL = "update orders set bills = bills + 1";

    final PostgresServer server = PostgresServer.shared(18);
    final Deque<AutoCloseable> opened = new ArrayDeque<>();
    final String url = newDatabase();
    final JdbcTemplate judge = new JdbcTemplate(new DriverManagerDataSource(url));
    final Holder old = new Holder("shop", "billing");
    final Holder next = new Holder("shop", "billing");
    private final List<String> log = new CopyOnWriteArrayList<>();

    final class Holder implements HandlerScope.Owner {
        final FakeLocks locks = newLocks();
        final Term term;
        volatile boolean hasKeptMessage;

        Holder(String namespace, String key) {
            CompletableFuture<Term> given = new CompletableFuture<>();
            Highlander node =
                    Highlander.with(FenceableLocks.of(locks, namespace)).whenStuck(WhenStuck.REPORT);
            opened.push(locks);
            opened.push(node.run(key, own -> {
                given.complete(own);
                new CountDownLatch(1).await();
            }));
            term = given.orTimeout(2, TimeUnit.MINUTES).join();
        }

        <T> T asLoop(Callable<T> work) throws Exception {
            Subscription lent = ThreadTerms.lend(term);
            try (lent) {
                return work.call();
            }
        }

        /** Nothing but the fence ends the calls of this handler, as in a process that has just woken. */
        <T> T asHandler(Callable<T> work) throws Exception {
            HandlerScope scope = HandlerScope.bind(term, this);
            try {
                return work.call();
            } finally {
                scope.close();
            }
        }

        Connection begin(DataSource source, String... statements) throws Exception {
            return asLoop(() -> transaction(source, statements));
        }

        void endTrust() {
            locks.holds().get(0).deadBy(0);
        }

        TermFence fence() {
            return TermFence.of(term).orElseThrow();
        }

        @Override
        public boolean refusesConnections() {
            return false;
        }

        @Override
        public boolean allowsFence() {
            return true;
        }

        @Override
        public void keepCurrentMessage() {
            hasKeptMessage = true;
        }
    }

    @BeforeEach
    void readLog() {
        Logger logger = Logger.getLogger("dev.highlander.postgres");
        StreamHandler reader = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                log.add(line.getMessage());
            }
        };
        logger.addHandler(reader);
        opened.push(() -> logger.removeHandler(reader));
    }

    long linesWith(String one, String other) {
        return log.stream()
                .filter(line -> line.contains(one) && line.contains(other))
                .count();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    void assertFences(DataSource pool) throws Exception {
        Connection left = old.begin(pool, BILL);

        next.begin(pool, BILL).commit();

        assertThatThrownBy(left::commit).isInstanceOf(SQLException.class);
        assertThat(bills()).isOne();
    }

    /** A wait for a row fails in the end, so that a missing fence fails a test instead of hanging it. */
    String newDatabase() {
        String name = server.newDatabase();
        new JdbcTemplate(new DriverManagerDataSource(server.url(name)))
                .execute("create table orders as select 0 as bills; alter database " + name
                        + " set lock_timeout = '30s'");
        return server.url(name);
    }

    HikariDataSource pool(String at) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(at);
        pool.setMinimumIdle(0);
        opened.push(pool);
        return pool;
    }

    DataSource fenced(String at) {
        return TermDataSource.fenced(pool(at));
    }

    Connection transaction(DataSource source, String... statements) throws SQLException {
        Connection connection = source.getConnection();
        opened.push(() -> Abort.closeQuietly(connection));
        connection.setAutoCommit(false);
        for (String sql : statements) {
            connection.createStatement().execute(sql);
        }
        return connection;
    }

    SilentProxy wire() {
        SilentProxy wire = new SilentProxy(server.port());
        opened.push(wire);
        return wire;
    }

    String through(SilentProxy wire) {
        return url.replace(":" + server.port(), ":" + wire.port());
    }

    int bills() {
        return judge.queryForObject("select sum(bills) from orders", Integer.class);
    }

    static String ask(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return row.getString(1);
        }
    }

    static <T> Future<T> inBackground(Callable<T> work) {
        return new SimpleAsyncTaskExecutor().submit(work);
    }

    DataSource pool(Class<? extends DataSource> type, String at) {
        DataSource pool = DataSourceBuilder.create().type(type).url(at).build();
        if (pool instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
            opened.push(() -> tomcat.close(true));
        } else if (pool instanceof AutoCloseable closeable) {
            opened.push(closeable);
        }
        return pool;
    }

    static FakeLocks newLocks() {
        return FakeLocks.withLease(Time.system(), Lease.of(Duration.ofHours(1))).automatic();
    }

    /** An application with the fence, which gets each key that it claims. */
    static SpringApplicationBuilder withSwitch(Class<?>... sources) {
        FakeLocks locks = newLocks();
        return new SpringApplicationBuilder(sources)
                .properties(
                        "highlander.fence-transactions=true",
                        "highlander.when-stuck=halt",
                        "spring.main.banner-mode=off")
                .initializers(context ->
                        context.getBeanFactory().registerSingleton("locks", FenceableLocks.of(locks, "shop")));
    }
}

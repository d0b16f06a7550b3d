package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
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
import java.net.URI;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Each node has fake locks of its own, so an earlier term can keep its transaction open, as after the death of its machine. */
@ResourceLock("the log and the threads of the fence")
abstract class FenceFixture {
    static final String BILL = "update orders set bills = bills + 1";

    /** Tells the threads of these applications from those of other test classes, which run meanwhile and may block a pass for minutes. */
    private static final ClassLoader LOADER = new ClassLoader(FenceFixture.class.getClassLoader()) {};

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
            this(namespace, key, FenceableLocks.IDENTITY);
        }

        Holder(String namespace, String key, String identity) {
            this(namespace, key, identity, false);
        }

        /** Fake locks know their previous term, but never have a proof of its end. */
        Holder(String namespace, String key, String identity, boolean followsFailure) {
            CompletableFuture<Term> given = new CompletableFuture<>();
            Highlander node = Highlander.with(FenceableLocks.of(locks, namespace, identity))
                    .whenStuck(WhenStuck.REPORT);
            opened.push(locks);
            if (followsFailure) {
                CompletableFuture<Term> earlier = new CompletableFuture<>();
                try (var _ = node.run(key, earlier::complete)) {
                    earlier.orTimeout(2, TimeUnit.MINUTES).join();
                }
            }
            opened.push(node.run(key, own -> {
                given.complete(own);
                new CountDownLatch(1).await();
            }));
            term = given.orTimeout(2, TimeUnit.MINUTES).join();
        }

        <T> T asLoop(Callable<T> work) throws Exception {
            return inTerm(term, work);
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
        public boolean allowsFence(boolean isStrict) {
            return true;
        }

        @Override
        public void keepCurrentMessage() {
            hasKeptMessage = true;
        }
    }

    /** The default fence spares what has begun after its term, so this holder has to be made after the old one's work. */
    Holder successor() {
        return new Holder("shop", "billing");
    }

    static <T> T inTerm(Term term, Callable<T> work) throws Exception {
        Subscription lent = ThreadTerms.lend(term);
        try (lent) {
            return work.call();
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

    /** The earlier holder executes {@code statements}, which must bill once, and aborts its connection in a network cut. */
    void assertTakesOver(String at, boolean isStrict, boolean oldRunsRelease, String... statements) throws Exception {
        SilentProxy wire = wire(URI.create(at.substring("jdbc:".length())).getPort());
        IsolatedHolder earlier =
                IsolatedHolder.start(at.replace(":" + wire.target(), ":" + wire.port()), isStrict, oldRunsRelease);
        opened.push(earlier);
        opened.push(() -> wire.reset(true));
        earlier.begin(statements);
        wire.silence(true, true);
        earlier.loseKey();

        IsolatedHolder later = IsolatedHolder.start(at, isStrict, !oldRunsRelease);
        opened.push(later);
        later.begin(BILL, "commit");

        assertThat(new JdbcTemplate(new DriverManagerDataSource(at))
                        .queryForObject("select bills from orders", Integer.class))
                .isOne();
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

    DataSource tied(String at) {
        return TermDataSource.of(pool(at));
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
        return wire(server.port());
    }

    SilentProxy wire(int port) {
        SilentProxy wire = new SilentProxy(port);
        opened.push(wire);
        return wire;
    }

    String through(SilentProxy wire) {
        return url.replace(":" + server.port(), ":" + wire.port());
    }

    void awaitWait(String event) {
        String waiting =
                "select count(*) > 0 from pg_stat_activity where datname = current_database() and wait_event = ?";
        soon().until(() -> judge.queryForObject(waiting, Boolean.class, event));
    }

    void cancelSleep() {
        judge.execute("select pg_cancel_backend(pid) from pg_stat_activity"
                + " where datname = current_database() and wait_event = 'PgSleep'");
    }

    static void awaitAllPasses() {
        soon().until(() -> !hasThreadOfPass());
    }

    static boolean hasThreadOfPass() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread ->
                        thread.getName().equals("highlander-fence") && LOADER.equals(thread.getContextClassLoader()));
    }

    /** Counts how many more round trips a read, a write and a transaction need in {@code term}. */
    static List<Long> extraRoundTrips(SilentProxy wire, DataSource plain, DataSource tied, Term term) throws Exception {
        List<Long> without = roundTrips(wire, plain);
        List<Long> with = inTerm(term, () -> roundTrips(wire, tied));
        return IntStream.range(0, with.size())
                .mapToObj(i -> with.get(i) - without.get(i))
                .toList();
    }

    /** Takes the least of several tries, because the first one clears, and because the pool checks a connection after a pause. */
    private static List<Long> roundTrips(SilentProxy wire, DataSource source) {
        JdbcTemplate database = new JdbcTemplate(source);
        TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(source));
        return Stream.<Runnable>of(
                        () -> database.execute("select 1"),
                        () -> database.update(BILL),
                        () -> transaction.execute(any -> database.update(BILL)))
                .map(use -> IntStream.range(0, 10)
                        .mapToLong(any -> {
                            long before = wire.roundTrips();
                            use.run();
                            return wire.roundTrips() - before;
                        })
                        .min()
                        .orElseThrow())
                .toList();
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

    static SpringApplicationBuilder withSwitch(Class<?>... sources) {
        return withLocks(sources).properties("highlander.fence-transactions=true");
    }

    /** An application that gets each key that it claims. */
    static SpringApplicationBuilder withLocks(Class<?>... sources) {
        FakeLocks locks = newLocks();
        return new SpringApplicationBuilder(new DefaultResourceLoader(LOADER), sources)
                .properties("highlander.when-stuck=halt", "spring.main.banner-mode=off")
                .initializers(context ->
                        context.getBeanFactory().registerSingleton("locks", FenceableLocks.of(locks, "shop")));
    }
}

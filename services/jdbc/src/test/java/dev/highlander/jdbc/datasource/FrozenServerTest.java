package dev.highlander.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.Pool;
import dev.highlander.embedded.Pool.LogIn;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An abort must end a task's wait for a frozen server, or the JVM is halted. Each test freezes a server under one task for each data
 * source and each place. These calls do not end, so a warning names them and the JVM is halted:
 *
 * <ul>
 *   <li>None on Postgres with a known data source, with Agroal in {@code ofPool}, or with HikariCP over a wrapper that supports
 *       {@code unwrap}. None with the four known pools on Postgres over TLS, MySQL or MariaDB. None with HikariCP on MySQL over TLS,
 *       or on H2.
 *   <li>Tomcat's pool with a hook, on Postgres: taking a connection.
 *   <li>Agroal on Postgres: giving back; in 3.2, unlike 3.0, also taking a connection.
 *   <li>A subclass of HikariCP on Postgres or MySQL: taking a connection; on Postgres over TLS, also sending much data.
 *   <li>A subclass of HikariCP on MariaDB or H2: all.
 * </ul>
 *
 * <p>On an unknown pool, a call ends only if the driver's abort works. MariaDB's driver first logs in to the frozen server, H2's does nothing, and a
 * TLS socket waits for the thread that writes to it. Tomcat's copy of DBCP is tested only for taking a connection, a statement and a
 * commit.
 */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
class FrozenServerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** More than the buffers of both sockets take. */
    private static final byte[] MUCH = new byte[12_000_000];

    private static final Place[] WAITS =
            EnumSet.complementOf(EnumSet.of(Place.IDLE)).toArray(Place[]::new);

    private static final String FOUR_ROWS = "select 1 union all select 2 union all select 3 union all select 4";

    /** A task is stuck after 6 s, which is less than any timeout of a pool or a driver here. */
    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofSeconds(30)));

    private final Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
    private volatile CompletableFuture<Boolean> frozen;
    private volatile CompletableFuture<Integer> thawed;
    private final List<Waiter> waiters = new ArrayList<>();
    private final Queue<String> logged = new ConcurrentLinkedQueue<>();
    private final Logger log = Logger.getLogger("dev.highlander.postgres");
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            logged.add(record.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private enum Place {
        TAKING,
        STATEMENT,
        SENDING,
        FETCHING,
        COMMIT,
        GIVING_BACK,
        /** The task has a connection, and waits for something else. */
        IDLE
    }

    /** The statements that the abort alone would not end. They take the place of the plain one. */
    private enum Trap {
        LONG_TEXT,
        LARGE_ARRAY,
        LARGE_BATCH,
        STALLED_STREAM,
        QUERY_TIMEOUT,
        SOCKET_TIMEOUT,
        OWN_CANCEL,
        OWN_CLOSE
    }

    private interface Source {
        DataSource open() throws SQLException;
    }

    FrozenServerTest() {
        log.addHandler(handler);
    }

    @AfterEach
    void close() {
        log.removeHandler(handler);
        locks.close();
    }

    @Test
    void postgres_under_each_pool() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            LogIn logIn = logIn(server, "disable");
            for (Pool pool : List.of(Pool.HIKARI, Pool.TOMCAT, Pool.DBCP, Pool.C3P0, Pool.THE_DRIVERS_OWN)) {
                add(pool.name(), () -> pool.open(logIn, Map.of()), TermDataSource::of);
            }
            add("AGROAL", () -> Pool.AGROAL.open(logIn, Map.of()), TermDataSource::ofPool);
            add(
                    "AGROAL-in-place",
                    () -> Pool.AGROAL.open(logIn, Map.of()),
                    TermDataSource::of,
                    Place.TAKING,
                    Place.GIVING_BACK);
            add("subclass", () -> subclass(logIn), TermDataSource::of, Place.TAKING);
            freeze(server.pid(), logIn);
        }
    }

    @Test
    void postgres_below_code_that_stays_on_its_thread() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            LogIn logIn = logIn(server, "disable");
            add(
                    "wrapper",
                    () -> {
                        HikariDataSource pool = (HikariDataSource) Pool.HIKARI.open(logIn, Map.of());
                        pool.setDataSource(WrappingSource.of(server.url(), true));
                        return pool;
                    },
                    TermDataSource::of);
            Source hooked = () -> {
                var pool = (org.apache.tomcat.jdbc.pool.DataSource) Pool.TOMCAT.open(logIn, Map.of());
                pool.setValidator((connection, action) -> true);
                return pool;
            };
            add("hook", hooked, TermDataSource::of, Place.TAKING);
            add("hook-detached", hooked, TermDataSource::ofPool);
            freeze(server.pid(), logIn);
        }
    }

    @Test
    void postgres_over_tls(@TempDir Path directory) throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            ServerCertificate certificate = ServerCertificate.of(directory, "ip:127.0.0.1");
            server.certificate(certificate.certificate(), certificate.key());
            underHikari(server.pid(), logIn(server, "require"), Place.TAKING, Place.SENDING);
            addOtherPools(logIn(server, "require"));
            freeze(server.pid(), logIn(server, "require"));
            addTraps(logIn(server, "require"), EnumSet.allOf(Trap.class));
            freeze(server.pid(), logIn(server, "require"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void mariadb_and_mysql(Make make) throws Exception {
        assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make)) {
            LogIn logIn = new LogIn(
                    server.url() + (make == Make.MYSQL ? "&useCursorFetch=true&sslMode=DISABLED" : ""), "root", "");
            assertCancels(
                    logIn,
                    "select sleep(3600)",
                    "select count(*) from information_schema.processlist where info like 'select sleep%'");
            addOtherPools(logIn);
            underHikari(server.pid(), logIn, make == Make.MARIADB ? WAITS : new Place[] {Place.TAKING});
            if (make == Make.MYSQL) {
                LogIn overTls = new LogIn(logIn.url.replace("DISABLED", "REQUIRED"), "root", "");
                add("HIKARI-TLS", () -> Pool.HIKARI.open(overTls, Map.of()), TermDataSource::of);
                addTraps(overTls, EnumSet.of(Trap.LONG_TEXT, Trap.QUERY_TIMEOUT, Trap.OWN_CANCEL));
                freeze(server.pid(), overTls);
            }
        }
    }

    @Test
    void h2() throws Exception {
        int port = Ports.take();
        Process server = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dh2.bindAddress=127.0.0.1",
                        "-cp",
                        Path.of(Server.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toURI())
                                .toString(),
                        Server.class.getName(),
                        "-tcp",
                        "-tcpPort",
                        Integer.toString(port),
                        "-ifNotExists")
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(server.inputReader().readLine()).contains("running");
            LogIn logIn = new LogIn("jdbc:h2:tcp://127.0.0.1:" + port + "/mem:app;DB_CLOSE_DELAY=-1", "sa", "");
            assertCancels(
                    logIn,
                    "select max(rand()) from system_range(1, 1000000000000)",
                    "select count(*) from information_schema.sessions where executing_statement like 'select max%'");
            underHikari(server.pid(), logIn, WAITS);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static LogIn logIn(PostgresServer server, String sslMode) {
        String[] both = URI.create(server.libpqUrl("postgres")).getUserInfo().split(":", 2);
        return new LogIn(
                "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres?sslmode=" + sslMode, both[0], both[1]);
    }

    /** Stands for all data sources that are called on the task's own thread. */
    private static DataSource subclass(LogIn logIn) {
        HikariDataSource pool = new HikariDataSource() {};
        pool.setJdbcUrl(logIn.url);
        pool.setUsername(logIn.user);
        pool.setPassword(logIn.password);
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private void underHikari(long server, LogIn logIn, Place... limitsOfSubclass) throws Exception {
        add("HIKARI", () -> Pool.HIKARI.open(logIn, Map.of()), TermDataSource::of);
        add("subclass", () -> subclass(logIn), TermDataSource::of, limitsOfSubclass);
        freeze(server, logIn);
    }

    private void addOtherPools(LogIn logIn) throws SQLException {
        for (Pool pool : List.of(Pool.TOMCAT, Pool.DBCP, Pool.C3P0)) {
            add(pool.name(), () -> pool.open(logIn, Map.of()), TermDataSource::of);
        }
    }

    /** Adds a task for each place. In {@code limits}, the task is known not to end. */
    private void add(String name, Source source, UnaryOperator<DataSource> tie, Place... limits) throws SQLException {
        for (Place place : Place.values()) {
            DataSource pool = source.open();
            waiters.add(new Waiter(
                    Key.of(name + "-" + place),
                    pool,
                    tie.apply(pool),
                    place,
                    Set.of(limits).contains(place)));
        }
    }

    private void addTraps(LogIn logIn, Set<Trap> traps) throws SQLException {
        for (Trap trap : traps) {
            DataSource pool =
                    Pool.HIKARI.open(logIn, Map.of("cancelSignalTimeout", "600", "sslResponseTimeout", "600000"));
            Waiter waiter = new Waiter(Key.of(trap.name()), pool, TermDataSource.of(pool), Place.STATEMENT, false);
            waiter.trap = trap;
            waiters.add(waiter);
        }
    }

    /** The server is awake here, and has to end the statement. The pool must not hand out the aborted connection. */
    private void assertCancels(LogIn logIn, String statement, String count) throws Exception {
        Key key = Key.of("cancelled");
        try (HikariDataSource pool = (HikariDataSource) Pool.HIKARI.open(logIn, Map.of());
                Connection admin = DriverManager.getConnection(logIn.url, logIn.user, logIn.password);
                Singleton singleton = highlander.start(key, highlander.task("cancelled", term -> {
                    try (Connection connection = TermDataSource.of(pool).getConnection()) {
                        connection.createStatement().execute(statement);
                    }
                }))) {
            grant(key);
            await().atMost(TIMEOUT).until(() -> number(admin, count) == 1);
            locks.lose(key, Loss.DISCONNECTED);
            try (Connection next = pool.getConnection()) { // HikariCP does not test one that has only just come back
                assertThat(number(next, "select 1")).isOne();
            }
            await().atMost(TIMEOUT).until(() -> singleton.state() == State.STANDBY && number(admin, count) == 0);
        }
    }

    private static int number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            assertThat(rows.next()).isTrue();
            return rows.getInt(1);
        }
    }

    private void grant(Key key) {
        await().pollDelay(Duration.ZERO).atMost(TIMEOUT).until(() -> locks.waiting(key) == 1);
        locks.grant(key);
    }

    private void freeze(long pid, LogIn logIn) throws Exception {
        try (Connection admin = DriverManager.getConnection(logIn.url, logIn.user, logIn.password)) {
            admin.createStatement().execute("create table if not exists work (id int)");
        }
        frozen = new CompletableFuture<>();
        thawed = new CompletableFuture<>();
        waiters.forEach(Waiter::start);
        for (Waiter each : waiters) {
            each.ready.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        ProcessHandle server = ProcessHandle.of(pid).orElseThrow();
        signal("STOP", Stream.of(server)); // first, so that it starts no process that the list misses
        try {
            signal("STOP", Stream.concat(Stream.of(server), server.descendants()));
            frozen.complete(true);
            await().atMost(TIMEOUT).untilAsserted(() -> {
                Map<Thread, StackTraceElement[]> stacks = Thread.getAllStackTraces();
                assertThat(waiters).allMatch(each -> each.waits(stacks));
            });
            waiters.forEach(Waiter::awaitCancel);

            waiters.forEach(each -> locks.lose(each.key, Loss.DISCONNECTED));

            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(waiters).allMatch(Waiter::hasOutcome));
            assertThat(waiters.stream().filter(each -> !each.ended.isDone()))
                    .as("tasks that do not end")
                    .containsExactlyElementsOf(
                            waiters.stream().filter(each -> each.isLimit).toList());
        } finally {
            thawed.complete(0);
            signal("CONT", Stream.concat(Stream.of(server), server.descendants()));
        }
        for (Waiter each : waiters) {
            each.assertRecovers();
        }
        waiters.clear();
    }

    private static void signal(String name, Stream<ProcessHandle> processes) throws Exception {
        List<String> words = new ArrayList<>(List.of("env", "LC_ALL=C", "kill", "-" + name));
        processes.forEach(each -> words.add(Long.toString(each.pid())));
        new ProcessBuilder(words).start().waitFor(); // a process of the list may have ended
    }

    @SuppressWarnings("InputStreamSlowMultibyteRead") // it is meant to be slow
    private final class StalledStream extends InputStream {
        @Override
        public int read() {
            return thawed.join();
        }
    }

    /** A task with a pool of its own, which goes to its place when the server is frozen. */
    private final class Waiter {
        final Key key;
        final DataSource pool;
        final DataSource database;
        final Place place;
        final boolean isLimit;
        final CompletableFuture<String> ready = new CompletableFuture<>();
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Singleton singleton;
        Trap trap;
        volatile Statement running;

        Waiter(Key key, DataSource pool, DataSource database, Place place, boolean isLimit) {
            this.key = key;
            this.pool = pool;
            this.database = database;
            this.place = place;
            this.isLimit = isLimit;
        }

        void start() {
            singleton = highlander.start(key, highlander.task(key.toString(), term -> {
                try {
                    work();
                    awaitInterrupt(); // some pools and drivers need no answer in some places
                } catch (SQLException e) {
                    ready.completeExceptionally(e);
                    throw e;
                } finally {
                    ended.complete(true);
                }
            }));
            grant(key);
        }

        private void awaitFreeze() {
            ready.complete(Thread.currentThread().getName());
            frozen.join();
        }

        private void awaitInterrupt() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        private void work() throws Exception {
            if (place == Place.TAKING) {
                awaitFreeze();
            }
            try (Connection connection = database.getConnection()) {
                if (place == Place.IDLE) {
                    awaitFreeze();
                    awaitInterrupt();
                }
                Statement statement = connection.createStatement();
                PreparedStatement large = connection.prepareStatement("select length(?)");
                connection.setAutoCommit(false);
                statement.execute("insert into work values (1)");
                statement.setFetchSize(2);
                ResultSet rows = statement.executeQuery(place == Place.FETCHING ? FOUR_ROWS : "select 1");
                large.setBytes(1, place == Place.SENDING ? MUCH : new byte[0]);
                awaitFreeze();
                switch (place) {
                    case STATEMENT -> execute(connection, trap == null ? statement : connection.createStatement());
                    case SENDING -> large.execute();
                    case FETCHING -> {
                        while (rows.next()) {
                            assertThat(rows.getInt(1)).isPositive();
                        }
                    }
                    case COMMIT -> connection.commit();
                    case TAKING, GIVING_BACK, IDLE -> {}
                }
            }
        }

        private void execute(Connection connection, Statement plain) throws SQLException {
            running = plain;
            if (trap == Trap.LARGE_ARRAY || trap == Trap.LARGE_BATCH || trap == Trap.STALLED_STREAM) {
                executeWithParameter(connection);
                return;
            }
            if (trap == Trap.QUERY_TIMEOUT) {
                plain.setQueryTimeout(1);
            } else if (trap == Trap.SOCKET_TIMEOUT) {
                connection.setNetworkTimeout(Runnable::run, 12_000);
            }
            plain.execute(trap == Trap.LONG_TEXT ? "select length('" + "x".repeat(MUCH.length) + "')" : "select 2");
        }

        private void executeWithParameter(Connection connection) throws SQLException {
            PreparedStatement statement = connection.prepareStatement("delete from work where ? is null");
            switch (trap) {
                case LARGE_ARRAY -> statement.setArray(1, connection.createArrayOf("bytea", new byte[][] {MUCH}));
                case LARGE_BATCH -> statement.setBytes(1, new byte[60_000]);
                default -> statement.setBinaryStream(1, new StalledStream(), 10);
            }
            for (int i = trap == Trap.LARGE_BATCH ? 200 : 1; i > 0; i--) {
                statement.addBatch();
            }
            statement.executeBatch();
        }

        /** Returns when the cancel of the application, or that of the driver's timer, waits for the server too. */
        void awaitCancel() {
            String thread;
            if (trap == Trap.OWN_CANCEL || trap == Trap.OWN_CLOSE) {
                thread = "cancels " + key;
                AutoCloseable cancel = trap == Trap.OWN_CLOSE ? running : running::cancel;
                FutureTask<Boolean> task = new FutureTask<>(() -> {
                    cancel.close();
                    return true;
                });
                new Thread(task, thread).start();
            } else if (trap == Trap.QUERY_TIMEOUT) {
                thread = "PostgreSQL-JDBC-SharedTimer.*|Thread-.*";
            } else {
                return;
            }
            await().atMost(TIMEOUT)
                    .until(() -> Thread.getAllStackTraces().entrySet().stream()
                            .filter(each -> each.getKey().getName().matches(thread))
                            .anyMatch(
                                    each -> Arrays.toString(each.getValue()).matches(".*NioSocketImpl.*[cC]ancel.*")));
        }

        /** A detached call runs under the name of its caller. */
        boolean waits(Map<Thread, StackTraceElement[]> stacks) {
            return stacks.entrySet().stream()
                    .filter(each -> each.getKey().getName().equals(ready.join()))
                    .map(each -> Arrays.toString(each.getValue()))
                    .filter(stack -> trap != Trap.SOCKET_TIMEOUT || stack.contains("SSLSocketImpl.close"))
                    .anyMatch(stack -> stack.contains("NioSocketImpl")
                            || (place == Place.TAKING && stack.contains("getConnection"))
                            || stack.contains("StalledStream")
                            || stack.contains("awaitInterrupt"));
        }

        boolean hasOutcome() {
            return isLimit ? ended.isDone() || isNamed() : ended.isDone() || singleton.state() == State.STUCK;
        }

        private boolean isNamed() {
            return logged.stream().anyMatch(line -> line.contains(" " + key + " ") && line.contains("ofPool"));
        }

        /** The pool has its connection back, or a new one. */
        void assertRecovers() throws Exception {
            ended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            singleton.close();
            try (Connection connection = pool.getConnection()) {
                assertThat(number(connection, "select 1")).isOne();
            } catch (SQLException e) {
                throw new AssertionError("The pool of " + key + " hands out a dead connection.", e);
            }
            if (pool instanceof AutoCloseable closeable) {
                closeable.close();
            } else if (pool instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
                tomcat.close();
            }
        }

        @Override
        public String toString() {
            return key.toString();
        }
    }
}

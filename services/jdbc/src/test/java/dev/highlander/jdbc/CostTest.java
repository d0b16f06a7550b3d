package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A holder sends as few statements for 10 000 keys as for one, and a standby takes all of them once they are free. The time of that
 * takeover depends on the machine, so it is only printed.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class CostTest {
    /** The number of statements after which the rate is computed. An idle node repeats them once in each lease. */
    private static final int COUNTED = 20;

    /** The guide says 2. A busy machine lowers the rate, or moves a few statements into the time that is counted. */
    private static final double MAX_PER_SECOND = 3;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void the_load_does_not_grow_with_the_keys_on_postgres() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            measure("Postgres", server.url());
        }
    }

    @Test
    void the_load_does_not_grow_with_the_keys_on_mariadb() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB)) {
            measure("MariaDB", server.url());
        }
    }

    private static void measure(String database, String url) throws Exception {
        int keys = 10_000;
        Nodes.settled(url);
        AtomicLong statements = new AtomicLong();
        try (JdbcLocks holder = open(url, "holder", statements);
                Highlander node = Highlander.with(holder).withoutShutdownHook()) {
            node.start(Key.of("reads-notes"), ChildSpec.service("idle", () -> () -> {})); // as every real node does
            Holds first = new Holds(holder, keys);
            first.awaitAll(keys);
            try (JdbcLocks standby = open(url, "standby", new AtomicLong())) {
                Holds second = new Holds(standby, keys);
                awaitQuiet(standby, url);
                long before = statements.get();
                long from = System.nanoTime();
                await().atMost(LIMIT).until(() -> statements.get() >= before + COUNTED);
                double rate = (statements.get() - before) * 1e9 / (System.nanoTime() - from);
                int takenTooEarly = second.holds.size();

                long free = deleteNode(url, "holder"); // as a fence does
                second.awaitAll(keys);
                System.out.printf(
                        "%s, %d keys: %.2f statements a second and node, all taken %.2f s after they came free%n",
                        database, keys, rate, (System.nanoTime() - free) / 1e9);
                first.releaseAll();
                second.releaseAll();

                assertThat(rate).as("statements a second for %d keys", keys).isLessThan(MAX_PER_SECOND);
                assertThat(takenTooEarly)
                        .as("keys of the standby beside a live holder")
                        .isZero();
            }
        }
    }

    /** A node names its application after the check that follows a claim. All nodes read that message until it is deleted. */
    private static void awaitQuiet(JdbcLocks newcomer, String url) throws SQLException {
        AtomicLong checks = new AtomicLong();
        var _ = newcomer.listenToChecks(check -> checks.incrementAndGet());
        await().atMost(LIMIT).until(() -> checks.get() >= 4);
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement messages = connection.prepareStatement("select 1 from highlander_message")) {
            await().atMost(LIMIT).until(() -> !messages.executeQuery().next());
        }
    }

    private static long deleteNode(String url, String name) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement statement =
                        connection.prepareStatement("delete from highlander_node where name = ?")) {
            statement.setString(1, name);
            assertThat(statement.executeUpdate()).isEqualTo(1);
            return System.nanoTime();
        }
    }

    private static JdbcLocks open(String url, String node, AtomicLong statements) {
        return JdbcLocks.builder()
                .dataSource(counting(url, statements))
                .node(Node.named(node))
                .connect();
    }

    /** Claims keys and keeps them until all are released. */
    private static final class Holds implements Claimant {
        private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
        private final List<Claim> claims;

        Holds(JdbcLocks locks, int keys) {
            claims = java.util.stream.IntStream.range(0, keys)
                    .mapToObj(i -> locks.claim(Key.of("job-" + keys + "-" + i), this))
                    .toList();
        }

        void awaitAll(int keys) {
            await().pollInterval(Duration.ofMillis(10)).atMost(LIMIT).until(holds::size, size -> size == keys);
        }

        void releaseAll() {
            claims.forEach(Claim::withdraw);
            holds.forEach(Hold::release);
        }

        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {
            holds.add(hold);
        }

        @Override
        public void lost(Hold hold, Loss why) {}
    }

    /** Connections that count what is executed on them. */
    private static DataSource counting(String url, AtomicLong statements) {
        Watch count = (method, reply) -> {
            if (method.startsWith("execute")) {
                statements.incrementAndGet();
            }
            return reply;
        };
        return proxy(DataSource.class, new Object(), (name, result) -> {
            if (name.equals("getConnection")) {
                return proxy(Connection.class, DriverManager.getConnection(url), (method, made) -> {
                    if (made instanceof PreparedStatement statement) {
                        return proxy(PreparedStatement.class, statement, count);
                    }
                    return made instanceof Statement statement ? proxy(Statement.class, statement, count) : made;
                });
            }
            return false; // it wraps nothing
        });
    }

    private interface Watch {
        Object after(String method, Object result) throws Exception;
    }

    private static <T> T proxy(Class<T> type, Object target, Watch watch) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    try {
                        Object result = type.isInstance(target) ? method.invoke(target, arguments) : null;
                        return watch.after(method.getName(), result);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** The table keeps a row for each key that was ever claimed. A node reads only those that it wants. */
    @Test
    void keys_of_the_past_are_not_read() throws Exception {
        String url = Nodes.settled("jdbc:h2:mem:past;DB_CLOSE_DELAY=-1");
        Administrator.execute(
                url,
                "insert into highlander_key select x, '-', 1, 'order-' || x from system_range(1, 1000)",
                "set query_statistics true");
        try (JdbcLocks one = JdbcLocks.connect(url);
                JdbcLocks two = JdbcLocks.connect(url)) {
            Claimed first = new Claimed(one, "relay");
            first.await();
            Claimed next = new Claimed(two, "relay");
            first.end();
            next.end();
        }

        assertThat(Administrator.number(
                        url,
                        "select max(max_row_count) from information_schema.query_statistics"
                                + " where sql_statement like 'select % from highlander_key%'"))
                .isOne();
    }
}

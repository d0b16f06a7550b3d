package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Singleton;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.schema.Timeline;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How often a handover waits for the server. Each statement takes the time of the way there and back. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class RoundTripsTest {
    private static final Key KEY = Key.of("relay");
    /** So long that no check comes in between. */
    private static final Lease LEASE = Lease.of(Duration.ofMinutes(20));
    /** No key waits for them. */
    private static final Set<String> BESIDES = Set.of(Sql.ANSWER, Sql.HOLDER, Sql.ASK);

    private final Nodes nodes = new Nodes();
    /** In a shared database, another test may create a table of records, and the next read of a reservation is then repeated. */
    private final String database = nodes.server.newDatabase();

    private final List<String> executed = new CopyOnWriteArrayList<>();

    private enum Variant {
        PLAIN,
        LEDGER,
        CERTIFICATES
    }

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    @ParameterizedTest
    @EnumSource
    void a_new_holder_waits_for_three_or_four_statements_and_an_old_one_for_one(Variant variant) throws Exception {
        LockId lock = LockId.of(KEY, nodes.namespace);
        String number = "(" + lock.classId() + "::bigint << 32) | (" + lock.objId() + "::bigint & 4294967295)";
        String notify = "pg_notify('" + Channels.channel(nodes.namespace) + "', '";
        Singleton singleton;
        // An earlier holder, whose last words spare the new one the settle.
        try (Connection earlier = nodes.server.connect(database);
                Statement statement = earlier.createStatement()) {
            statement.execute("select pg_advisory_lock(" + number + ")");
            PostgresLocks locks = nodes.open(builder(variant));
            Nodes.awaitReady(locks);
            singleton = nodes.start(locks, KEY);
            if (variant != Variant.LEDGER) {
                await("a token made in advance").atMost(Nodes.TIMEOUT).until(() -> executed.contains("token"));
            } else {
                await("both readings of the notes that follow a node's first claim")
                        .atMost(Nodes.TIMEOUT)
                        .until(() -> executed.stream()
                                        .filter(sql -> sql.contains("highlander_notes"))
                                        .count()
                                >= 2);
            }
            await("the warm-up")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> Collections.frequency(executed, "reservation")
                            >= LockRequests.WARM_UPS + 2); // after the mark and its review
            statement.execute("select " + notify + "clean " + lock.wire() + " 1')");
            statement.execute("select pg_advisory_unlock(" + number + "), " + notify + "free " + lock.wire() + "')");
        }
        nodes.awaitStart();
        singleton.close();
        nodes.closeLocks();

        // Earlier tries found the lock taken.
        assertThat(executed.subList(executed.lastIndexOf("try"), executed.size()))
                .containsExactlyElementsOf(
                        variant == Variant.LEDGER
                                ? List.of("try", "begin", "run", "reservation", "clean")
                                : List.of("try", "run", "reservation", "clean"));
    }

    private PostgresLocks.Builder builder(Variant variant) {
        PostgresLocks.Builder builder = PostgresLocks.builder()
                .connections(() -> recorded(nodes.server.connect(database)))
                .namespace(nodes.namespace)
                .node(Node.named("a"))
                .lease(LEASE);
        return switch (variant) {
            case PLAIN -> builder;
            case LEDGER -> builder.ledger();
            case CERTIFICATES -> builder.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        };
    }

    private Connection recorded(Connection connection) {
        return (Connection) Proxy.newProxyInstance(
                RoundTripsTest.class.getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                    Object made = call(connection, method, arguments);
                    return method.getName().equals("prepareStatement")
                            ? recorded((PreparedStatement) made, (String) arguments[0])
                            : made;
                });
    }

    /** A session also executes statements without locks, while no key waits for it. */
    private PreparedStatement recorded(PreparedStatement statement, String sql) {
        AtomicBoolean withoutLocks = new AtomicBoolean();
        return (PreparedStatement) Proxy.newProxyInstance(
                RoundTripsTest.class.getClassLoader(),
                new Class<?>[] {PreparedStatement.class},
                (self, method, arguments) -> {
                    if (method.getName().equals("setString")) {
                        withoutLocks.set(arguments[1].equals("{}"));
                    } else if (method.getName().startsWith("execute")
                            && !withoutLocks.get()
                            && !isCheck(sql)
                            && !BESIDES.contains(sql)) {
                        executed.add(nameOf(sql));
                    }
                    return call(statement, method, arguments);
                });
    }

    private static boolean isCheck(String sql) {
        return sql.startsWith("select not pg_is_in_recovery()");
    }

    private static Object call(Object of, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(of, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** The SQL itself for a statement that is new here. */
    private static String nameOf(String sql) {
        if (sql.equals(Sql.TRY)) {
            return "try";
        } else if (sql.contains("'run '")) {
            return "run";
        } else if (sql.contains("'clean '")) {
            return "clean";
        }
        if (sql.contains("'highlander_jobs'")) {
            return "reservation";
        }
        if (sql.equals(Sql.token(Timeline.OF_LOG))) {
            return "token";
        }
        return sql.contains("with held as materialized") ? "begin" : sql;
    }
}

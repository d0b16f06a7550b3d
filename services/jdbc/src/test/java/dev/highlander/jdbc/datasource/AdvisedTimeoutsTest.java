package dev.highlander.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mchange.v2.c3p0.AbstractConnectionCustomizer;
import com.mchange.v2.c3p0.ComboPooledDataSource;
import dev.highlander.Highlander;
import dev.highlander.State;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.Pool;
import dev.highlander.embedded.Pool.LogIn;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.jdbc.Wire;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.commons.dbcp2.DriverConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A hook keeps a pool's borrow on the loop's thread, where only the timeouts in docs/reference/connections.md can end it. Over TLS, each of
 * them counts twice. They leave a loop about a second to spare, so this needs an idle machine.
 */
@Tag("drills")
class AdvisedTimeoutsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> ADVICE = Map.of("socketTimeout", "1", "connectTimeout", "1");

    /** The loops lose their keys this far apart, so that the loss meets each moment of an attempt. */
    private static final Duration STEP = Duration.ofMillis(300);

    private static final int LOOPS = 14;
    private static final int IDLE_CONNECTIONS = 4;

    private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);
    private final Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
    private final List<AutoCloseable> pools = new ArrayList<>();

    enum Advised {
        TOMCAT,
        DBCP_WITH_ONE_IDLE,
        DBCP_WITHOUT_TEST,
        C3P0
    }

    public static class OwnFactory extends DriverConnectionFactory {
        public OwnFactory(Driver driver, String url, Properties properties) {
            super(driver, url, properties);
        }
    }

    public static class OwnCustomizer extends AbstractConnectionCustomizer {}

    @AfterEach
    void close() throws Exception {
        locks.close();
        for (AutoCloseable each : pools) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_loop_that_retries_at_once_ends_in_time_over_tls(Advised advised, @TempDir Path directory) throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                Wire wire = new Wire(server.port())) {
            ServerCertificate certificate = ServerCertificate.of(directory, "ip:127.0.0.1");
            server.certificate(certificate.certificate(), certificate.key());
            String[] user =
                    URI.create(server.libpqUrl("postgres")).getUserInfo().split(":", 2);
            String url = "jdbc:postgresql://127.0.0.1:" + wire.port() + "/postgres?sslmode=require";
            List<DataSource> sources = new ArrayList<>();
            for (int i = 0; i < LOOPS; i++) {
                sources.add(filled(open(advised, new LogIn(url, user[0], user[1]))));
            }
            Phaser silence = new Phaser(LOOPS) {
                @Override
                protected boolean onAdvance(int phase, int parties) {
                    wire.silence();
                    return true;
                }
            };

            List<CompletableFuture<State>> statesAtEnd = new ArrayList<>();
            for (int i = 0; i < LOOPS; i++) {
                statesAtEnd.add(startLoop(i, TermDataSource.of(sources.get(i)), silence));
            }

            await().atMost(TIMEOUT).until(() -> statesAtEnd.stream().allMatch(CompletableFuture::isDone));
            assertThat(statesAtEnd).extracting(CompletableFuture::join).containsOnly(State.STOPPING);
        }
    }

    /** No check of the key is confirmed, as in a silence of the lock service. */
    private CompletableFuture<State> startLoop(int number, DataSource database, Phaser silence) {
        Key key = Key.of("loop-" + number);
        CompletableFuture<Supplier<State>> state = new CompletableFuture<>();
        CompletableFuture<State> atEnd = new CompletableFuture<>();
        state.complete(highlander.start(key, highlander.task(key.toString(), term -> {
            assertThat(answers(database)).isTrue();
            silence.arriveAndAwaitAdvance();
            while (term.isHeld()) {
                assertThat(answers(database)).isFalse();
            }
            atEnd.complete(state.join().get());
        }))::state);
        await().pollDelay(Duration.ZERO).atMost(TIMEOUT).until(() -> locks.waiting(key) == 1);
        FakeLocks.FakeHold hold = locks.grant(key);
        hold.deadBy(hold.deadBy() + STEP.multipliedBy(number).toNanos());
        return atEnd;
    }

    private static boolean answers(DataSource database) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            return statement.execute("select 1");
        } catch (SQLException e) {
            return false;
        }
    }

    private DataSource open(Advised advised, LogIn logIn) throws SQLException {
        return switch (advised) {
            case TOMCAT -> {
                var pool = (org.apache.tomcat.jdbc.pool.DataSource) Pool.TOMCAT.open(logIn, ADVICE);
                pool.setValidator((connection, action) -> true);
                pool.setTestOnBorrow(false);
                pools.add(pool::close);
                yield pool;
            }
            case DBCP_WITH_ONE_IDLE, DBCP_WITHOUT_TEST -> {
                BasicDataSource pool = (BasicDataSource) Pool.DBCP.open(logIn, ADVICE);
                pool.setConnectionFactoryClassName(OwnFactory.class.getName());
                if (advised == Advised.DBCP_WITH_ONE_IDLE) {
                    pool.setMaxIdle(1);
                } else {
                    pool.setTestOnBorrow(false);
                }
                pools.add(pool);
                yield pool;
            }
            case C3P0 -> {
                ComboPooledDataSource pool = (ComboPooledDataSource) Pool.C3P0.open(logIn, ADVICE);
                pool.setConnectionCustomizerClassName(OwnCustomizer.class.getName());
                pool.setTestConnectionOnCheckout(true);
                pool.setMaxPoolSize(2);
                pools.add(pool);
                yield pool;
            }
        };
    }

    /** Each idle connection is one more that a borrow may try in the silence. */
    private static DataSource filled(DataSource pool) throws SQLException {
        int count = pool instanceof ComboPooledDataSource c3p0 ? c3p0.getMaxPoolSize() : IDLE_CONNECTIONS;
        List<Connection> taken = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            taken.add(pool.getConnection());
        }
        for (Connection each : taken) {
            each.close();
        }
        return pool;
    }
}

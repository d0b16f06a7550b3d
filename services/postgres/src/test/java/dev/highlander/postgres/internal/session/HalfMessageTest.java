package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.Nodes;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.SilentProxy;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.schema.Timeline;
import dev.highlander.postgres.internal.url.DatabaseUrlParser;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What the server says may come in pieces, and the last of them late or never. */
@Execution(ExecutionMode.CONCURRENT)
final class HalfMessageTest {
    private final Nodes nodes = new Nodes();
    private SilentProxy proxy;

    @BeforeEach
    void open() throws IOException {
        proxy = new SilentProxy(nodes.server.port());
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        nodes.close();
    }

    private String url() {
        return "jdbc:postgresql://127.0.0.1:" + proxy.port() + "/postgres?"
                + nodes.server.url().replaceFirst(".*\\?", "");
    }

    /** If a part comes with the reply to a statement, the driver reads on without waiting, and so without its guard. */
    @Test
    void a_wake_up_cuts_no_notification_in_two() throws Exception {
        Connector.Link link = new UrlConnector(
                        DatabaseUrlParser.parse(url(), System.getenv(), new Properties()), new Properties(), "half")
                .connect(TimeUnit.SECONDS.toMillis(30));
        SessionSettings settings = new SessionSettings(
                Node.named("half"),
                Namespace.DEFAULT,
                Lease.DEFAULT,
                false,
                null,
                false,
                false,
                false,
                PoolRights.NONE);
        SessionConnection wire = new SessionConnection(link, settings, Timeline.OF_LOG, null, null);
        try (Statement statement = link.connection().createStatement()) {
            statement.execute("listen half");
            statement.execute("select pg_notify('half', 'with a reply')");
            proxy.halve("in pieces");
            nodes.execute("select pg_notify('half', 'in pieces')");
            assertThat(proxy.awaitHalf()).isTrue();

            wire.wake();
            FutureTask<List<SessionConnection.Notification>> waiting =
                    new FutureTask<>(() -> wire.await(TimeUnit.SECONDS.toNanos(30)));
            Thread reader = new Thread(waiting, "reader");
            reader.start();
            await().atMost(Nodes.TIMEOUT).until(() -> waiting.isDone() || waitsForMore(reader));
            proxy.sendRest();

            List<String> came = new ArrayList<>();
            waiting.get(120, TimeUnit.SECONDS).forEach(one -> came.add(one.payload()));
            assertThat(wire.holder(LockId.of(1), backend -> OptionalLong.empty()))
                    .isEmpty();
            wire.notifications().forEach(one -> came.add(one.payload()));
            assertThat(came).containsExactly("with a reply", "in pieces");
        } finally {
            wire.abort();
        }
    }

    /** The driver sets no timeout any more once a message has begun to come. */
    @Test
    @Tag("thorough")
    void a_notification_whose_rest_never_comes_ends_the_session_and_the_next_one_serves() throws Exception {
        recoversFromHalfANotification(nodes.open(nodes.builder("cut").url(url())));
    }

    @Test
    @Tag("thorough")
    void half_a_notification_ends_the_session_on_a_connection_of_the_application_s_own() throws Exception {
        recoversFromHalfANotification(nodes.open(PostgresLocks.builder()
                .connections(() -> DriverManager.getConnection(url()))
                .namespace(nodes.namespace)
                .lease(Nodes.LEASE)));
    }

    private void recoversFromHalfANotification(PostgresLocks locks) throws Exception {
        CountDownLatch idle = new CountDownLatch(1);
        locks.listenToChecks(check -> idle.countDown());
        assertThat(idle.await(120, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<String> code = Nodes.nextProblem(locks).thenApply(Problem::code);
        proxy.halve("0001");

        nodes.execute("select pg_notify('" + Channels.channel(nodes.namespace) + "', 'free 0000000000000001')");

        assertThat(proxy.awaitHalf()).isTrue();
        assertThat(code).succeedsWithin(Nodes.TIMEOUT).isEqualTo("UNREACHABLE");
        Nodes.awaitReady(locks);
    }

    private static boolean waitsForMore(Thread reader) {
        return Arrays.stream(reader.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(WakeableSocket.class.getName())
                        && frame.getMethodName().equals("await"));
    }
}

package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * A run that recorded its tick in a database that froze once waited for it after its key was lost, so the whole application was
 * halted.
 */
class FrozenTicksTest {
    private static final Key KEY = Key.of("jobs");

    @Test
    void a_run_stops_waiting_for_the_database_when_its_key_is_lost() throws Exception {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT);
        CompletableFuture<Exception> ended = new CompletableFuture<>();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Callable<Connection> connections = connectionsTo(silent);
            Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT); // halting would end the tests
            highlander.run(KEY.toString(), term -> {
                try (Connection connection = connections.call()) {
                    ended.completeExceptionally(new AssertionError("It is connected to " + connection));
                } catch (Exception e) {
                    ended.complete(e);
                }
            });
            await().atMost(Duration.ofMinutes(2)).until(() -> locks.waiting(KEY) == 1);
            locks.grant(KEY);
            try (Socket asked = silent.accept()) {
                assertThat(asked.getInputStream().read()).isNotNegative();

                locks.lose(KEY, Loss.DISCONNECTED);

                assertThat(ended.get(2, TimeUnit.MINUTES)).hasMessageContaining("The key jobs is lost");
            }
        }
    }

    private static Callable<Connection> connectionsTo(ServerSocket server) {
        HighlanderProperties.Postgres settings =
                new HighlanderProperties.Postgres(null, null, null, Map.of(), null, true, null);
        return new PostgresService(settings, false, null, Lease.DEFAULT, Namespace.DEFAULT, Node.here())
                .connections(new ApplicationDatabase(
                        "jdbc:postgresql://localhost:" + server.getLocalPort() + "/books", "anna", null));
    }
}

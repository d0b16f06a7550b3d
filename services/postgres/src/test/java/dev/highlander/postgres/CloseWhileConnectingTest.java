package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** A server that takes connections and says nothing, as when its machine hangs: nobody waits for it to close the locks. */
@Tag("slow")
final class CloseWhileConnectingTest {
    /** An attempt takes 18 s and more with it, and closing them a minute at most. */
    private static final Lease LONG = Lease.of(Duration.ofMinutes(1));

    private static void assertClosesAtOnce(ServerSocket silent, PostgresLocks.Builder builder) throws Exception {
        PostgresLocks locks = builder.lease(LONG).connect();
        try (Socket attempt = silent.accept()) {
            assertThat(CompletableFuture.runAsync(locks::close)).succeedsWithin(Duration.ofSeconds(12));
            assertThat(locks.condition()).isEqualTo(Condition.closed());
            assertThat(attempt.isConnected()).isTrue();
        }
    }

    @Test
    void locks_on_a_url_close_at_once() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();

            assertClosesAtOnce(
                    silent, PostgresLocks.builder().url("postgres://user@" + address + "," + address + "/app"));
        }
    }

    /** Before its thread has asked for a connection, or after. */
    @Test
    void locks_that_were_opened_just_now_close_at_once() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            PostgresLocks locks = PostgresLocks.builder()
                    .url("postgres://user@127.0.0.1:" + silent.getLocalPort() + "/app")
                    .lease(LONG)
                    .connect();

            assertThat(CompletableFuture.runAsync(locks::close)).succeedsWithin(Duration.ofSeconds(12));
        }
    }

    @Test
    void locks_on_a_data_source_close_at_once() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setUrl("jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/app?user=user");

            assertClosesAtOnce(silent, PostgresLocks.builder().dataSource(source));
        }
    }
}

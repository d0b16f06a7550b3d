package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby waits for more keys than it may take at once. Keys that others hold need no room, so it must try all of them. */
final class FreeKeyBehindHeldOnesTest {
    /** Half of the server's table of locks. */
    private static final int KEYS = 100;

    @ParameterizedTest
    @ValueSource(ints = {14, 18})
    void the_last_key_is_taken_over_when_its_holder_leaves_without_a_message(int major) throws Exception {
        try (PostgresServer small = PostgresServer.builder()
                        .major(major)
                        .setting("max_locks_per_transaction", "10")
                        .setting("max_connections", "20")
                        .start();
                Nodes nodes = new Nodes(small);
                Connection holder = small.connect("postgres");
                Statement statement = holder.createStatement()) {
            statement.execute("select pg_advisory_lock(i) from generate_series(1, " + KEYS + ") i");
            PostgresLocks standby = nodes.open("standby");
            CompletableFuture<Key> granted = new CompletableFuture<>();
            for (int i = 1; i <= KEYS; i++) {
                standby.claim(Key.number(i), new Nobody() {
                    @Override
                    public void granted(Hold hold) {
                        hold.release();
                        granted.complete(hold.key());
                    }
                });
            }
            CountDownLatch checks = new CountDownLatch(2); // by then, each new claim has had its first try
            standby.listenToChecks(check -> checks.countDown());
            assertThat(checks.await(Nodes.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            statement.execute("select pg_advisory_unlock(" + KEYS + ")");

            assertThat(granted).succeedsWithin(Nodes.PATIENCE).isEqualTo(Key.number(KEYS));
        }
    }
}

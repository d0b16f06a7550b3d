package dev.highlander.redis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Measures the scripts a second that idle nodes send, with the default lease. */
@Tag("drills")
class IdleLoadTest {
    private static final int BEATS = 10;

    @RegisterExtension
    final Fixture fixture = new Fixture();

    @Test
    void the_load_grows_linearly() throws InterruptedException {
        for (int nodes : new int[] {2, 10, 20}) {
            measure(nodes);
        }
    }

    private void measure(int nodes) throws InterruptedException {
        RedisServer server = fixture.server();
        Semaphore checks = new Semaphore(0);
        for (int n = 0; n < nodes; n++) {
            Locks locks = fixture.closing(Fixture.service(server.url()).open(Node.named("n" + n), Lease.DEFAULT));
            fixture.closing(locks.listenToChecks(check -> checks.release()));
            Fixture.await(() -> locks.condition().isReached());
        }
        checks.drainPermits();
        checks.acquire(nodes);
        long before = Fixture.scripts(server);
        long began = System.nanoTime();

        checks.acquire(BEATS * nodes);

        long scripts = Fixture.scripts(server) - before;
        System.out.printf("%d idle nodes: %.1f scripts a second%n", nodes, scripts * 1e9 / (System.nanoTime() - began));
        assertThat(scripts).isLessThan(5L * BEATS * nodes / 2);
    }
}

package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A listener on the coordinator did not return, and no other node got a key any more. */
class BlockedListenerTest {
    private final String cluster = "listener-" + UUID.randomUUID();
    private final Loopback network = new Loopback();

    /** The quorum makes the first node ready, and calls its listener, when the second one joins. */
    private ClusterLocks open(String node) {
        return ClusterLocks.builder()
                .transport(network.transport(node))
                .timings(Loopback.FAST)
                .quorum(2)
                .lease(Lease.of(Duration.ofMillis(500)))
                .node(Node.named(node))
                .join(cluster);
    }

    private static final class Waiter implements Claimant {
        private final CountDownLatch startable = new CountDownLatch(1);

        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {
            startable.countDown();
            hold.release();
        }

        @Override
        public void lost(Hold hold, Loss why) {}
    }

    @Test
    void the_others_get_their_keys() throws Exception {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        try (ClusterLocks first = open("first")) {
            first.listen(condition -> {
                blocked.countDown();
                try {
                    end.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            try (ClusterLocks second = open("second")) {
                assertThat(blocked.await(120, TimeUnit.SECONDS)).isTrue();
                Waiter waiter = new Waiter();
                second.claim(Key.of("job"), waiter);

                assertThat(waiter.startable.await(120, TimeUnit.SECONDS)).isTrue();
            } finally {
                end.countDown();
            }
        }
    }
}

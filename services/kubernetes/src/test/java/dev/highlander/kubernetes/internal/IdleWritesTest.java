package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesProxy.Request;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An idle node writes only its heartbeats, and at most one a second. */
class IdleWritesTest extends Scene {
    @Test
    void with_one_key() throws InterruptedException {
        assertIdleWith(1, LEASE);
    }

    @Test
    @Tag("drills")
    void with_a_thousand_keys() throws InterruptedException {
        assertIdleWith(1000, Lease.of(Duration.ofSeconds(30))); // a busy machine is slow with so many
    }

    private void assertIdleWith(int keys, Lease lease) throws InterruptedException {
        KubernetesProxy proxy = proxy();
        Highlander node = connect("a", proxy.url(server.newTenant()), lease);
        AtomicInteger children = new AtomicInteger();
        for (int i = 0; i < keys; i++) {
            var _ = node.run("key-" + i, term -> {
                children.incrementAndGet();
                try {
                    new CountDownLatch(1).await();
                } finally {
                    children.decrementAndGet();
                }
            });
        }
        await().atMost(TIMEOUT.multipliedBy(4)).until(() -> children.get() == keys);
        awaitChecks(node, 2);

        long from = System.nanoTime();
        awaitChecks(node, 5);
        List<Request> writes = proxy.requests().stream()
                .filter(request -> request.isWrite() && request.at() > from)
                .toList();
        double seconds = (System.nanoTime() - from) / 1e9;

        System.out.printf("%d keys: %d writes in %.1f s%n", keys, writes.size(), seconds);
        assertThat(writes)
                .allMatch(write -> write.path().contains("/highlander-run-"))
                .hasSizeLessThanOrEqualTo((int) seconds);
        assertThat(children).hasValue(keys);
    }
}

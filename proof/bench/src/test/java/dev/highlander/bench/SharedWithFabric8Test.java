package dev.highlander.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A key shares its Lease with fabric8's elector. This test is here because only this module has fabric8's jars. */
@Tag("drills")
class SharedWithFabric8Test {
    private static final Duration THEIR_LEASE = Duration.ofSeconds(15);
    private static final long TIMEOUT_SECONDS = 120;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Test
    void the_elector_and_a_node_take_turns() throws Exception {
        Optional<String> missing = KubernetesServer.missing();
        assumeTrue(missing.isEmpty(), missing::orElseThrow);
        KubernetesServer server = KubernetesServer.shared();
        Tenant tenant = server.newTenant();
        server.grant(tenant, "coordination.k8s.io", "leases", List.of("get", "update"));
        Config config = new ConfigBuilder(Config.empty())
                .withMasterUrl(server.address())
                .withNamespace(tenant.namespace())
                .withCaCertFile(server.caFile().toString())
                .withOauthToken(Files.readString(tenant.tokenFile()))
                .build();

        try (KubernetesClient client =
                new KubernetesClientBuilder().withConfig(config).build()) {
            CompletableFuture<?> first = elect(client, "first");
            assertNext("first leads");
            CompletableFuture<?> second;
            try (Highlander node = Highlander.connect(tenant.url() + "&share=relay:leader")) {
                var _ = node.run("relay", term -> {
                    events.add("child starts");
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        events.add("child ends");
                    }
                });
                assertNothingChanges(node);

                long released = System.nanoTime();
                first.cancel(true);
                assertNext("first stops");
                assertNext("child starts");
                assertThat(Duration.ofNanos(System.nanoTime() - released)).isGreaterThan(Duration.ofMillis(12_500));

                second = elect(client, "second");
                assertNothingChanges(node);
            }
            assertNext("child ends");
            assertNext("second leads");
            second.cancel(true);
        }
    }

    private CompletableFuture<?> elect(KubernetesClient client, String name) {
        return client.leaderElector()
                .withConfig(new LeaderElectionConfigBuilder()
                        .withName("leader")
                        .withLock(new LeaseLock(client.getNamespace(), "leader", name))
                        .withLeaseDuration(THEIR_LEASE)
                        .withRenewDeadline(Duration.ofSeconds(10))
                        .withRetryPeriod(Duration.ofSeconds(2))
                        .withReleaseOnCancel(true)
                        .withLeaderCallbacks(new LeaderCallbacks(
                                () -> events.add(name + " leads"), () -> events.add(name + " stops"), leader -> {}))
                        .build())
                .build()
                .start();
    }

    private void assertNext(String event) throws InterruptedException {
        assertThat(events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo(event);
    }

    /** These heartbeats take longer than either side waits for a Lease that stands still. */
    private void assertNothingChanges(Highlander node) throws InterruptedException {
        CountDownLatch checks = new CountDownLatch(14);
        var _ = node.locks().listenToChecks(check -> checks.countDown());
        assertThat(checks.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(events).isEmpty();
    }
}

package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key shares its Lease with the elector of client-go. The scheduler of Kubernetes serves as a program with that elector. */
class SharedWithClientGoTest extends Scene {
    private static final Duration THEIR_LEASE = Duration.ofSeconds(24);
    /** These heartbeats take longer than either side waits for a Lease that stands still. */
    private static final int LONG_ENOUGH = 12;

    private final Tenant tenant = server.newTenant();
    private final String url = tenant.url() + "&share=" + KEY + ":leader";

    @TempDir
    private Path directory;

    @BeforeEach
    void needScheduler() {
        need("kube-scheduler");
    }

    private Process elector() throws IOException {
        Path config = Files.writeString(directory.resolve("config.yaml"), """
                apiVersion: kubescheduler.config.k8s.io/v1
                kind: KubeSchedulerConfiguration
                clientConnection: {kubeconfig: "%s"}
                profiles: [{schedulerName: for-no-pod}]
                leaderElection: {resourceNamespace: %s, resourceName: leader, leaseDuration: %ds, renewDeadline: 20s, retryPeriod: 1s}
                """.formatted(
                        server.kubeconfig(), tenant.namespace(), THEIR_LEASE.toSeconds()));
        Process elector = server.launch("kube-scheduler", "--config=" + config, "--secure-port=0");
        closing(elector::destroyForcibly);
        await().until(() -> hasSaid("attempting to acquire leader lease"));
        return elector;
    }

    private boolean hasSaid(String words) throws IOException {
        return Files.readAllLines(server.log("kube-scheduler")).stream()
                .anyMatch(line ->
                        line.toLowerCase(Locale.ROOT).contains(words) && line.contains(tenant.namespace() + "/leader"));
    }

    private boolean hasLed() throws IOException {
        return hasSaid("successfully acquired lease");
    }

    @Test
    void a_node_waits_while_the_elector_leads_and_then_for_its_longer_lease() throws Exception {
        Process elector = elector();
        await().until(this::hasLed);
        try (Highlander slow = node("slow", url, Lease.of(THEIR_LEASE))) {
            awaitProblem(slow, "SHORT_SHARED_LEASE");
        }
        Highlander node = node("a", url);

        awaitChecks(node, LONG_ENOUGH);
        assertThat(starts).isEmpty();
        assertThat(elector.isAlive())
                .as("the scheduler, which ends when it loses the lead")
                .isTrue();

        elector.destroyForcibly().waitFor();
        Instant renewed = Instant.parse(leases(tenant, "leader").get(0).text("spec", "renewTime"));
        assertThat(Instant.ofEpochMilli(nextStart().token()))
                .isAfter(renewed.plus(THEIR_LEASE.multipliedBy(5).dividedBy(4)));
    }

    @Test
    void the_elector_waits_while_a_child_runs_and_leads_after_its_release() throws Exception {
        Highlander node = node("a", url);
        nextStart();
        elector();

        awaitChecks(node, LONG_ENOUGH);
        assertThat(hasLed()).isFalse();
        assertThat(running).hasValue(1);
        assertThat(starts).isEmpty();

        node.close();
        await().until(this::hasLed);
    }
}

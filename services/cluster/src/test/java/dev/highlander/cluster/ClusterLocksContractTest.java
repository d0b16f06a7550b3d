package dev.highlander.cluster;

import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The contract of lock services, on a network inside this JVM. */
@Execution(ExecutionMode.CONCURRENT)
final class ClusterLocksContractTest extends LocksContract {
    private final String cluster = "contract-" + UUID.randomUUID();
    private final Loopback network = new Loopback();

    @Override
    protected boolean leavesOutUnusedTerms() {
        return true;
    }

    @Override
    protected Duration patience() {
        return Duration.ofMinutes(2);
    }

    @Override
    protected Locks open(String node, Namespace namespace) {
        ClusterLocks locks = ClusterLocks.builder()
                .transport(network.transport(node))
                .timings(Loopback.PATIENT)
                .namespace(namespace)
                .node(Node.named(node))
                .join(cluster);
        // Without a quorum, nodes that start together on a busy machine may each form a cluster and grant the same key.
        Awaitility.await()
                .atMost(patience())
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> locks.members() > 0);
        return locks;
    }
}

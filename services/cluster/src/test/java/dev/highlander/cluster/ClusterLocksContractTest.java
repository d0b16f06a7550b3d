package dev.highlander.cluster;

import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.testkit.LocksContract;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The contract of lock services, mostly on a network inside this JVM. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class ClusterLocksContractTest extends LocksContract {
    private final String cluster = "contract-" + UUID.randomUUID();
    private final Loopback network = new Loopback();
    private List<String> peers = List.of();
    private int bound;

    /** The directory asks the members at their ports, so its tests need TCP. Each of them opens three nodes. */
    @BeforeEach
    void chooseNetwork(TestInfo test) {
        if (test.getTestMethod().orElseThrow().getName().matches("the_(directory|roster)_.*")) {
            peers = FreePorts.of(3).stream().map(port -> "127.0.0.1:" + port).toList();
        }
    }

    @Override
    protected Set<Ability> expectedAbilities() {
        return Set.of(Ability.DIRECTORY, Ability.MESSAGES, Ability.PREVIOUS_TOKENS);
    }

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
        ClusterBuilder builder = peers.isEmpty()
                ? ClusterLocks.builder().transport(network.transport(node))
                : ClusterLocks.builder().bind(peers.get(bound++)).peers(peers);
        ClusterLocks locks = builder.timings(Loopback.PATIENT)
                .namespace(namespace)
                .node(Node.named(node))
                .join(cluster);
        // Without a quorum, nodes that start together on a busy machine may each form a cluster and grant the same key.
        // Over TCP even a later node may miss the others at first, so it waits for all of them.
        Awaitility.await()
                .atMost(patience())
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> locks.members() >= Math.max(1, bound));
        return locks;
    }
}

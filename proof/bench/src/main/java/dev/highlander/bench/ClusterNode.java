package dev.highlander.bench;

import dev.highlander.cluster.ClusterLocks;
import dev.highlander.drills.DrillNode;
import dev.highlander.drills.NodeArguments;
import dev.highlander.lock.Node;
import java.util.List;

/** A node of a peer cluster. Its place is its own address and those of the others, with commas between them. */
final class ClusterNode {
    private ClusterNode() {}

    public static void main(String[] args) throws InterruptedException {
        NodeArguments arguments = NodeArguments.parse(args);
        List<String> addresses = List.of(arguments.url().split(",", -1));
        DrillNode.run(
                arguments,
                ClusterLocks.builder()
                        .bind(addresses.get(0))
                        .peers(addresses)
                        .secret("the secret of the benchmark")
                        .node(Node.named(arguments.name()))
                        .join("bench"));
    }
}

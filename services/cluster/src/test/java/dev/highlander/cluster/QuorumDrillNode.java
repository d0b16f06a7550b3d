package dev.highlander.cluster;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A node whose job takes a step every few milliseconds, and checks its term before each. The arguments are the name of the
 * cluster, the quorum, the index of the node, the lease in seconds, and all addresses.
 */
final class QuorumDrillNode {
    /** A step takes longer than this only if the process was frozen during it. */
    private static final Duration FROZEN = Duration.ofSeconds(1);

    private QuorumDrillNode() {}

    public static void main(String[] args) throws Exception {
        int quorum = Integer.parseInt(args[1]);
        List<String> addresses = List.of(args).subList(4, args.length);
        ClusterBuilder builder = ClusterLocks.builder()
                .bind(addresses.get(Integer.parseInt(args[2])))
                .peers(addresses)
                .secret("the secret of " + args[0])
                .detection(Detection.QUICK)
                .node(Node.named("node-" + args[2]));
        builder.lease(Lease.of(Duration.ofSeconds(Integer.parseInt(args[3]))));
        ClusterLocks locks = builder.quorum(quorum).join(args[0]);
        NodeProcess.sayMembers(locks);
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        CountDownLatch never = new CountDownLatch(1);
        highlander.start(highlander.task("job", term -> {
            Instant last = Instant.now();
            NodeProcess.say("START job");
            try {
                while (true) {
                    Instant next = Instant.now();
                    term.ensureHeld(Duration.ofMillis(1));
                    last = next;
                    if (Duration.between(last, Instant.now()).compareTo(FROZEN) > 0) {
                        NodeProcess.say("STRAY job"); // The last check was before this step.
                    }
                    var _ = never.await(3, TimeUnit.MILLISECONDS); // The process was frozen between two steps.
                }
            } finally {
                NodeProcess.say("STOP job", last);
            }
        }));
        while (System.in.read() >= 0) {
            // The parent process still runs.
        }
        Runtime.getRuntime().halt(0);
    }
}

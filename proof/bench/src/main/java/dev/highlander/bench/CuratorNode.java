package dev.highlander.bench;

import dev.highlander.drills.Job;
import dev.highlander.drills.LineLog;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.Orders;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.retry.ExponentialBackoffRetry;

/**
 * A node that works while it is the leader by Curator on ZooKeeper: {@code LeaderSelector}, queued again after each term,
 * with the adapter that gives the leadership up when the connection is in doubt.
 */
public final class CuratorNode {
    /** The file beside the nodes' logs that says where ZooKeeper listens. */
    static final String ADDRESS = "zookeeper.address";

    private final NodeArguments arguments;
    private final Job job;
    private final LineLog log;

    private CuratorNode(NodeArguments arguments) {
        this.arguments = arguments;
        this.log = new LineLog(arguments.log());
        this.job = new Job(log, arguments.period());
    }

    /** Runs until it is killed, asked to end, or its standard input ends. */
    public static void main(String[] args) throws IOException, InterruptedException {
        CuratorNode node = new CuratorNode(NodeArguments.parse(args));
        Orders.obey(_ -> {});
        node.takePart();
        new CountDownLatch(1).await();
    }

    private void takePart() throws IOException, InterruptedException {
        int lease = (int) arguments.lease().length().toMillis();
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(Files.readString(arguments.log().resolveSibling(ADDRESS)))
                .sessionTimeoutMs(lease)
                .connectionTimeoutMs(lease)
                .retryPolicy(new ExponentialBackoffRetry(100, 10))
                .build();
        client.start();
        client.blockUntilConnected();
        LeaderSelector selector = new LeaderSelector(client, "/job", new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework leader) {
                job.run(MachineClock.nanos());
            }
        });
        selector.autoRequeue();
        selector.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            selector.close();
            client.close();
        }));
        log.add(Line.Kind.READY, 0);
    }
}

package dev.highlander.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.highlander.drills.Job;
import dev.highlander.drills.LineLog;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.Orders;
import dev.highlander.drills.judge.Line;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * A node of a Pekko cluster whose singleton actor works while it lives. Unreachable nodes are given up by the split brain
 * resolver, {@code keep-majority}.
 */
public final class PekkoNode {
    private final NodeArguments arguments;
    private final Job job;
    private final LineLog log;
    private volatile boolean ending;

    private PekkoNode(NodeArguments arguments) {
        this.arguments = arguments;
        this.log = new LineLog(arguments.log());
        this.job = new Job(log, arguments.period());
    }

    /** Runs until it is killed, asked to end, or its standard input ends. */
    public static void main(String[] args) throws IOException, InterruptedException {
        PekkoNode node = new PekkoNode(NodeArguments.parse(args));
        Orders.obey(_ -> {});
        Runtime.getRuntime().addShutdownHook(new Thread(() -> node.ending = true));
        while (!node.ending) {
            // A node that the others have given up ends its actor system, and may only come back as a new one.
            node.takePart().getWhenTerminated().toCompletableFuture().join();
            node.log.add(Line.Kind.UNREADY, 0);
        }
        new CountDownLatch(1).await();
    }

    private String settings() {
        return """
            pekko {
              loglevel = ERROR
              stdout-loglevel = ERROR
              actor.provider = cluster
              remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              cluster {
                downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
                split-brain-resolver.stable-after = %d ms
                seed-node-timeout = 1 s
                retry-unsuccessful-join-after = 1 s
              }
            }
            """.formatted(arguments.lease().length().toMillis());
    }

    private ActorSystem<Void> takePart() throws IOException {
        Config config = ConfigFactory.parseString(settings()).withFallback(ConfigFactory.load());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bench", config);
        Cluster cluster = Cluster.get(Adapter.toClassic(system));
        cluster.registerOnMemberUp(() -> log.add(Line.Kind.READY, 0));
        join(cluster);
        ClusterSingleton.get(system).init(SingletonActor.of(work(), "job"));
        return system;
    }

    /** Nodes find each other by files beside their logs; the first one of all begins the cluster. */
    private void join(Cluster cluster) throws IOException {
        Files.writeString(
                arguments.log().resolveSibling(arguments.name() + ".address"),
                cluster.selfAddress().toString());
        try {
            Files.createFile(arguments.log().resolveSibling("first"));
            cluster.join(cluster.selfAddress());
        } catch (FileAlreadyExistsException _) {
            cluster.joinSeedNodes(others(arguments.log().resolveSibling(""), cluster.selfAddress()));
        }
    }

    private static List<Address> others(Path directory, Address self) throws IOException {
        List<Address> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".address")).toList()) {
                Address address = AddressFromURIString.parse(Files.readString(file));
                if (!address.equals(self)) {
                    all.add(address);
                }
            }
        }
        return all;
    }

    private Behavior<Void> work() {
        return Behaviors.setup(_ -> {
            Worker worker = Worker.start(job);
            return Behaviors.receive(Void.class)
                    .onSignal(PostStop.class, _ -> {
                        worker.stop();
                        return Behaviors.same();
                    })
                    .build();
        });
    }
}

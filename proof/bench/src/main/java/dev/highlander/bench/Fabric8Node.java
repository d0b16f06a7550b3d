package dev.highlander.bench;

import dev.highlander.drills.Job;
import dev.highlander.drills.LineLog;
import dev.highlander.drills.NodeArguments;
import dev.highlander.drills.Orders;
import dev.highlander.drills.judge.Line;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfig;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node that works while fabric8's {@code LeaderElector} holds a Lease. Its times have the proportions of fabric8's example. It releases
 * the Lease when it is asked to end, and stands again after it has lost the lead.
 */
final class Fabric8Node {
    private Fabric8Node() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        NodeArguments arguments = NodeArguments.parse(args);
        Orders.obey(_ -> {});
        LineLog log = new LineLog(arguments.log());
        Leadership leadership = new Leadership(new Job(log, arguments.period()));
        KubernetesClient client = new KubernetesClientBuilder()
                .withConfig(config(arguments.url()))
                .build();
        Duration lease = arguments.lease().length();
        LeaderElectionConfig election = new LeaderElectionConfigBuilder()
                .withName("job")
                .withLock(new LeaseLock(client.getNamespace(), "job", arguments.name()))
                .withLeaseDuration(lease)
                .withRenewDeadline(lease.multipliedBy(3).dividedBy(4))
                .withRetryPeriod(lease.multipliedBy(3).dividedBy(20))
                .withReleaseOnCancel(true)
                .withLeaderCallbacks(
                        new LeaderCallbacks(leadership::granted, leadership::revoked, _ -> log.add(Line.Kind.READY, 0)))
                .build();
        Thread elector = new Thread(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                client.leaderElector().withConfig(election).build().run();
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            elector.interrupt();
            leadership.awaitRevoked(lease);
        }));
        elector.start();
    }

    /** Reads Highlander's URL, and nothing of the user's own clusters. */
    private static Config config(String url) throws IOException {
        String[] parts = url.substring("kubernetes:".length()).split("[?&]", -1);
        Map<String, String> settings = Stream.of(parts)
                .skip(1)
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));
        return new ConfigBuilder(Config.empty())
                .withMasterUrl(parts[0])
                .withNamespace(settings.get("kubernetes-namespace"))
                .withCaCertFile(settings.get("ca-file"))
                .withOauthToken(Files.readString(Path.of(settings.get("token-file"))))
                .build();
    }
}

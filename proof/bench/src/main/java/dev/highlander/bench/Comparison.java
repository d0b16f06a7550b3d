package dev.highlander.bench;

import dev.highlander.drills.Cluster;
import dev.highlander.drills.Drill;
import dev.highlander.drills.DrillException;
import dev.highlander.drills.Listener;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.drills.site.Site;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;

/** The same faults on each rival: three JVMs, one server, the same job and the same judge. */
final class Comparison {
    /** After this time without a sign of life each of them gives a holder up, unless it has its defaults. */
    private static final Duration TIMEOUT = Lease.DEFAULT.length();

    /** For how long whoever was frozen or cut off is watched after it is back. */
    static final long LOOK = 4_000_000_000L;

    /** Before each fault: a JVM that has just begun takes over more slowly, and some rivals' nodes begin more often. */
    private static final long CALM = 2_000_000_000L;

    /** The longest tick of ZooKeeper, which is that of its sample configuration. A session lasts 2 to 20 ticks. */
    private static final Duration TICK = Duration.ofSeconds(2);

    /** The rivals mostly wait for timeouts, so a few can share the machine. */
    static final int RIVALS_AT_ONCE = 3;

    /** The faults by their names on the command line. */
    static final Map<String, Fault> FAULTS = Map.of(
            "stop",
            Fault.SIGTERM,
            "kill",
            Fault.SIGKILL,
            "freeze",
            Fault.FREEZE_NODE,
            "cut",
            Fault.SILENCE,
            "restart",
            Fault.RESTART_IMMEDIATE);

    private final List<Fault> kinds;
    private final Function<Rival, Duration> timeout;

    private Comparison(List<Fault> kinds, Function<Rival, Duration> timeout) {
        this.kinds = kinds;
        this.timeout = timeout;
    }

    static Comparison atEqualTimeouts() {
        return new Comparison(
                List.of(Fault.SIGTERM, Fault.SIGKILL, Fault.FREEZE_NODE, Fault.SILENCE, Fault.RESTART_IMMEDIATE),
                _ -> TIMEOUT);
    }

    /** Only the faults whose cost depends on the timeout. */
    static Comparison atDefaults() {
        return new Comparison(
                List.of(Fault.SIGKILL, Fault.FREEZE_NODE, Fault.SILENCE, Fault.RESTART_IMMEDIATE),
                Rival::defaultTimeout);
    }

    /** Causes only the faults that {@code words} name, if they name any. */
    Comparison withFaults(List<String> words) {
        List<Fault> named =
                words.stream().filter(FAULTS::containsKey).map(FAULTS::get).toList();
        return named.isEmpty() ? this : new Comparison(named, timeout);
    }

    /** Each fault {@code rounds} times on each rival, in an order that {@code seed} shuffles. */
    Map<Rival, Verdict> run(List<Rival> rivals, int rivalsAtOnce, int rounds, long seed, Path logs)
            throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(rivalsAtOnce);
        try {
            Map<Rival, Future<Verdict>> pending = new EnumMap<>(Rival.class);
            for (Rival rival : rivals) {
                List<Fault> faults = Fault.each(
                        rounds, seed, kinds.stream().filter(rival::meets).toList());
                if (!faults.isEmpty()) {
                    pending.put(rival, threads.submit(() -> onNewServer(rival, faults, seed, logs)));
                }
            }
            Map<Rival, Verdict> verdicts = new EnumMap<>(Rival.class);
            for (Map.Entry<Rival, Future<Verdict>> each : pending.entrySet()) {
                verdicts.put(each.getKey(), each.getValue().get());
            }
            return verdicts;
        } catch (ExecutionException e) {
            throw new DrillException("The measurement failed: " + e.getCause() + ". See " + logs + ".", e);
        } finally {
            threads.shutdownNow();
            threads.awaitTermination(1, TimeUnit.MINUTES); // or a frozen node would outlive this process
        }
    }

    private Verdict onNewServer(Rival rival, List<Fault> faults, long seed, Path logs) throws InterruptedException {
        System.err.println("highlander bench: " + rival);
        try (Site site = rival.server.start()) {
            return run(rival, faults, seed, site, logs.resolve(rival.name()));
        }
    }

    private Verdict run(Rival rival, List<Fault> faults, long seed, Site site, Path logs) throws InterruptedException {
        if (rival != Rival.CURATOR) {
            return compete(rival, faults, seed, site, logs);
        }
        try (TestingServer zooKeeper = zooKeeper(timeout.apply(rival))) {
            Files.createDirectories(logs);
            Files.writeString(logs.resolve(CuratorNode.ADDRESS), zooKeeper.getConnectString());
            return compete(rival, faults, seed, site, logs);
        } catch (IOException e) {
            throw new UncheckedIOException("ZooKeeper was not started or stopped.", e);
        }
    }

    /** In this process, so one that no fault strikes; its ticks are short enough for the session. */
    private static TestingServer zooKeeper(Duration session) {
        int tick = (int) Math.min(TICK.toMillis(), session.toMillis() / 4);
        try {
            return new TestingServer(new InstanceSpec(null, -1, -1, -1, true, -1, tick, -1), true);
        } catch (Exception e) {
            throw new DrillException("ZooKeeper was not started.", e);
        }
    }

    private Verdict compete(Rival rival, List<Fault> faults, long seed, Site site, Path logs)
            throws InterruptedException {
        Cluster.Setup setup = new Cluster.Setup(rival.node, rival.mode(), Lease.of(timeout.apply(rival)), logs);
        try (Cluster cluster = Cluster.start(site, setup, Listener.none())) {
            Drill drill = rival.mayWorkOn() ? Drill.onNaive(cluster, seed).watchingFor(LOOK) : Drill.on(cluster, seed);
            if (rival == Rival.PEKKO) { // a resumed node needs seconds to learn that it is out, and a fault meanwhile
                // ends the cluster
                drill = drill.watchingFor(2 * LOOK);
            }
            drill.afterCalmOf(CALM).run(faults);
            return cluster.verdict();
        }
    }
}

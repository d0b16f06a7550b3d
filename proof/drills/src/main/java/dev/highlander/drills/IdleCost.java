package dev.highlander.drills;

import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What nodes cost the server while nothing happens: three nodes with one key each, and three with a thousand, at the
 * default lease; one of each three runs all children.
 */
public final class IdleCost implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int[] KEYS = {1, 1000};
    private static final int NODES = 3;
    /** Standbys that do not know a holder yet ask for it again after ten seconds. A node that does so is not idle. */
    private static final long QUESTIONS_NANOS = 12_000_000_000L;

    private final ServerCost counted;
    private final Watch watch = new Watch(Listener.none());
    private final Map<String, NodeProcess> nodes = new TreeMap<>();

    /**
     * What one node costs.
     *
     * @param node its name, which ends with its number of keys
     * @param connections the most that were seen
     * @param statements for each second
     */
    record Cost(String node, int connections, double statements) {}

    private IdleCost(PostgresServer server, NodeArguments.Mode mode, Path directory) {
        this.counted = new ServerCost(server);
        for (int keys : KEYS) {
            String database = server.newDatabase();
            for (int i = 1; i <= NODES; i++) {
                String name = "node-" + i + " keys " + keys;
                NodeProcess node = NodeProcess.start(
                        DrillNode.class,
                        new NodeArguments(
                                name,
                                server.url(database),
                                directory.resolve("node-" + i + "-" + keys + ".log"),
                                Lease.DEFAULT,
                                keys,
                                Duration.ofHours(1).toMillis(),
                                mode));
                watch.follow(node);
                nodes.put(name, node);
            }
        }
    }

    /** Counts for that many seconds, prints a table and returns its rows. */
    static List<Cost> run(int seconds, NodeArguments.Mode mode, Path directory) throws InterruptedException {
        try (PostgresServer server = ServerCost.builder().start();
                IdleCost cost = new IdleCost(server, mode, directory)) {
            cost.awaitChildren();
            MachineClock.until(MachineClock.nanos() + QUESTIONS_NANOS);
            List<Cost> costs = cost.count(seconds);
            System.out.println(table(costs, seconds));
            return costs;
        }
    }

    /** Argument: for how many seconds to count, 20 unless given. */
    public static void main(String[] args) throws IOException, InterruptedException {
        run(
                args.length == 0 ? 20 : Integer.parseInt(args[0]),
                NodeArguments.Mode.IDLE_TASK,
                Files.createTempDirectory("idle-cost"));
    }

    private void awaitChildren() throws InterruptedException {
        for (int keys : KEYS) {
            watch.await(
                    "three nodes are ready and all of " + keys + " children run",
                    LIMIT,
                    () -> nodes.keySet().stream()
                                    .allMatch(name -> watch.of(name).ready())
                            && nodes.keySet().stream()
                                            .filter(name -> name.endsWith(" " + keys))
                                            .mapToInt(name -> watch.of(name).starts())
                                            .sum()
                                    == keys);
        }
    }

    private List<Cost> count(int seconds) throws InterruptedException {
        long from = counted.mark();
        long began = MachineClock.nanos();
        Map<String, Integer> connections = new TreeMap<>();
        for (int second = 1; second <= seconds; second++) {
            MachineClock.until(began + second * 1_000_000_000L);
            nodes.keySet().forEach(name -> connections.merge(name, counted.connections(name), Math::max));
        }
        Map<String, Integer> statements = counted.statements(from, counted.mark());
        double passed = (MachineClock.nanos() - began) / 1e9;
        List<Cost> costs = new ArrayList<>();
        connections.forEach((name, max) -> costs.add(new Cost(name, max, statements.getOrDefault(name, 0) / passed)));
        return costs;
    }

    private static String table(List<Cost> costs, int seconds) {
        StringBuilder text =
                new StringBuilder("\n### Idle nodes at the default lease, counted for " + seconds + " s\n\n");
        text.append("| node | connections | statements a second |\n|---|---|---|\n");
        costs.forEach(cost -> text.append(
                String.format(Locale.ROOT, "| %s | %d | %.2f |%n", cost.node, cost.connections, cost.statements)));
        return text.toString();
    }

    @Override
    public void close() {
        nodes.values().forEach(NodeProcess::close);
        watch.close();
    }
}

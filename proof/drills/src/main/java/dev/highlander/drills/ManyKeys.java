package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;

import dev.highlander.drills.judge.Figures;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.PostgresBounds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What a number of keys costs on three nodes that listen for each other, one of which runs everything, and how long it
 * takes until all of it runs elsewhere. How to read the table:
 *
 * <ul>
 *   <li><i>connections</i>, <i>statements a second</i>: of the node with the most, while nothing happens;
 *   <li><i>server</i>: how much of one processor its processes take meanwhile, for all three nodes;
 *   <li><i>heap a key</i>: of a standby and of the holder, beyond what it needs for the smallest number of keys;
 *   <li><i>first start</i>: from the start of the first JVM to the first line of its last child, without the settle;
 *   <li><i>SIGTERM</i>, <i>SIGKILL</i>: from the moment before the signal to the first line of the last child;
 *   <li><i>threads</i>: how long this JVM takes to start as many threads of the same kind that do nothing. It is the floor
 *       for the two before.
 * </ul>
 */
public final class ManyKeys implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    /** For whoever stands by to have everything ready: its lifeline, and what it was told. */
    private static final long REST = millis(3000);

    private static final int MAX_PLATFORM_THREADS = 20_000;
    private static final int[] KEYS = {1, 10, 100, 1000, 10_000};

    private final int keys;
    private final PostgresServer server;
    private final ServerCost cost;
    private final Path directory;
    private final Watch watch = new Watch(Listener.none());
    private final List<NodeProcess> nodes = new ArrayList<>();
    private int generation;

    /** The figures for one number of keys. Times are in nanoseconds, and heaps in bytes. */
    record Row(
            int keys,
            int connections,
            double statements,
            double server,
            long standbyHeap,
            long holderHeap,
            long firstStart,
            long afterStop,
            long afterKill,
            long threads) {}

    private ManyKeys(int keys, PostgresServer server, Path directory) {
        this.keys = keys;
        this.server = server;
        this.cost = new ServerCost(server);
        this.directory = directory;
    }

    /**
     * Measures each number of keys, prints the table and returns its rows. What is idle is counted for at least that many seconds, and for
     * about five polls. A standby polls in a burst of one statement for each 1000 keys, and then pauses for as many seconds.
     */
    static List<Row> run(int[] numbers, int seconds, Path directory) throws InterruptedException {
        List<Row> rows = new ArrayList<>();
        for (int keys : numbers) {
            // Room for the keys of one node beside those of the next, in the server's table of locks.
            try (PostgresServer server = ServerCost.builder()
                            .setting("max_locks_per_transaction", Integer.toString(Math.max(256, keys / 25)))
                            .start();
                    ManyKeys measured = new ManyKeys(
                            keys, server, Files.createDirectories(directory.resolve(Integer.toString(keys))))) {
                rows.add(measured.measure(Math.max(seconds, keys / 200)));
            } catch (IOException e) {
                throw new DrillException("There is no place for the logs.", e);
            }
        }
        System.out.println(table(rows));
        return rows;
    }

    /** Arguments: the numbers of keys, in ascending order; 1 to 10 000 unless given. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int[] numbers = args.length == 0
                ? KEYS
                : Arrays.stream(args).mapToInt(Integer::parseInt).toArray();
        if (!Virtual.IS_ON && Arrays.stream(numbers).max().orElse(0) > MAX_PLATFORM_THREADS) {
            System.err.println(
                    "Use virtual threads for more than " + MAX_PLATFORM_THREADS
                            + " keys. Otherwise each key needs a thread of the operating system, and this machine may have no room for so many.");
            System.exit(69);
        }
        run(numbers, 20, Files.createTempDirectory("many-keys"));
    }

    private Row measure(int seconds) throws InterruptedException {
        long start = MachineClock.nanos();
        NodeProcess first = start();
        awaitAll(first);
        long firstStart = watch.lastStart()
                - start
                - new PostgresBounds(Lease.DEFAULT).settle().toNanos();
        NodeProcess second = start();
        NodeProcess third = start();
        rest();

        long mark = cost.mark();
        Duration before = cost.processorTime();
        long began = MachineClock.nanos();
        MachineClock.until(began + seconds * 1_000_000_000L);
        double passed = (MachineClock.nanos() - began) / 1e9;
        double processor = cost.processorTime().minus(before).toNanos() / 1e9 / passed;
        Map<String, Integer> statements = cost.statements(mark, cost.mark());
        int max = nodes.stream()
                .mapToInt(node -> statements.getOrDefault(node.name(), 0))
                .max()
                .orElse(0);
        int connections = nodes.stream()
                .mapToInt(node -> cost.connections(node.name()))
                .max()
                .orElse(0);
        long standbyHeap = heapOf(third);
        long holderHeap = heapOf(first);

        long afterStop = takeoverAfter(first, "TERM");
        second.signal("TERM");
        awaitAll(third);
        start();
        start();
        rest();
        long afterKill = takeoverAfter(third, "KILL");
        return new Row(
                keys,
                connections,
                max / passed,
                processor,
                standbyHeap,
                holderHeap,
                firstStart,
                afterStop,
                afterKill,
                threads());
    }

    private NodeProcess start() throws InterruptedException {
        String name = "node-" + ++generation;
        NodeProcess node = NodeProcess.start(
                DrillNode.class,
                new NodeArguments(
                        name,
                        server.url(),
                        directory.resolve(name + ".log"),
                        Lease.DEFAULT,
                        keys,
                        1000,
                        NodeArguments.Mode.MANY_TASKS));
        watch.follow(node);
        nodes.add(node);
        watch.await(name + " is ready", LIMIT, () -> watch.of(name).ready());
        return node;
    }

    private static void rest() throws InterruptedException {
        MachineClock.until(MachineClock.nanos() + REST);
    }

    private void awaitAll(NodeProcess node) throws InterruptedException {
        watch.await(
                node.name() + " runs everything",
                LIMIT,
                () -> watch.of(node.name()).starts() - watch.of(node.name()).stops() == keys);
    }

    /** Until the others have started as many children as there are keys since the signal. */
    private long takeoverAfter(NodeProcess holder, String signal) throws InterruptedException {
        int before = starts();
        long at = MachineClock.nanos();
        holder.signal(signal);
        watch.await("everything runs elsewhere", LIMIT, () -> starts() == before + keys);
        long took = watch.lastStart() - at;
        if (!holder.awaitEnd(LIMIT)) {
            throw new DrillException(holder.name() + " does not end.");
        }
        nodes.remove(holder);
        return took;
    }

    private int starts() {
        return nodes.stream().mapToInt(node -> watch.of(node.name()).starts()).sum();
    }

    /** What is left of its heap after a collection, as the JVM's own tool counts it. */
    private static long heapOf(NodeProcess node) {
        String tool = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try {
            Process process = new ProcessBuilder(tool, Long.toString(node.pid()), "GC.class_histogram").start();
            String histogram = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String total = histogram.substring(histogram.lastIndexOf("Total"));
            return Long.parseLong(total.trim().split("\\s+", -1)[2]);
        } catch (IOException e) {
            throw new DrillException("The heap is counted by jcmd, which a JDK has.", e);
        }
    }

    private long threads() {
        return Virtual.startedByHand(keys);
    }

    private static String table(List<Row> rows) {
        StringBuilder text = new StringBuilder("\n### Keys on three nodes, lease 10 s, children on ")
                .append(Virtual.KIND)
                .append("\n\n| keys | connections | statements a second | server | heap a key, standby / holder")
                .append(
                        " | first start, ms | SIGTERM, all run | SIGKILL | threads |\n|---|---|---|---|---|---|---|---|---|\n");
        Row min = rows.get(0);
        for (Row row : rows) {
            int more = row.keys - min.keys;
            String heap = more == 0
                    ? "–"
                    : (row.standbyHeap - min.standbyHeap) / more + " / " + (row.holderHeap - min.holderHeap) / more
                            + " B";
            text.append(String.format(
                    Locale.ROOT,
                    "| %d | %d | %.2f | %.1f %% | %s | %s | %s | %s | %s |%n",
                    row.keys,
                    row.connections,
                    row.statements,
                    row.server * 100,
                    heap,
                    Figures.millis(row.firstStart),
                    Figures.millis(row.afterStop),
                    Figures.millis(row.afterKill),
                    Figures.millis(row.threads)));
        }
        return text.toString();
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
        watch.close();
    }
}

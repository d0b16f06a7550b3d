package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.LocalServer;
import dev.highlander.jdbc.DrillNode.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Some processes on a real server. Again and again something happens to the one whose child runs, or to the server, and
 * that child has to go on, or another one has to start without an overlap.
 */
final class Drill implements AutoCloseable {
    private static final long MILLI = 1_000_000L;
    static final long LEASE_MILLIS = 3_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final LocalServer server;
    private final Path directory;
    private final Random random;
    private final Map<Kind, String> jars;
    private final List<NodeProcess> present = new ArrayList<>();
    /** All that were ever started, by name. */
    private final Map<String, NodeProcess> nodes = new HashMap<>();

    private final Map<Path, Long> read = new HashMap<>();
    private final Map<Long, Span> terms = new HashMap<>();
    private int started;

    enum Fault {
        KILL(null),
        FREEZE(null),
        CUT(null),
        RESTART(null),
        LOSS_OF_COMMITS(null),
        STOP(null),
        KILL_TASK(Kind.TASK),
        KILL_TREE(Kind.TREE),
        /** Kills {@code highlander run} while its guard is frozen for a moment, so that the command lives on. */
        KILL_RUN_ALONE(Kind.COMMAND),
        /** Kills the guard while {@code highlander run} is frozen for a moment, so that the command lives on. */
        KILL_GUARD_ALONE(Kind.COMMAND);

        /** Holders are stopped until a node of this kind runs the child. Null for any node. */
        final @Nullable Kind victim;

        Fault(@Nullable Kind victim) {
            this.victim = victim;
        }
    }

    private record NodeProcess(String name, Kind kind, Process process, Wire wire) {}

    /** The first and the last moment at which the child of a term did something. */
    private record Span(String node, long first, long last) {}

    /** Starts a node of each of the {@code kinds}. {@code jars} has the jar of the command for those that need one. */
    Drill(LocalServer server, Path directory, long seed, List<Kind> kinds, Map<Kind, String> jars) {
        this.jars = jars;
        this.server = server;
        this.directory = directory;
        this.random = new Random(seed);
        kinds.forEach(this::start);
    }

    private void start(Kind kind) {
        String name = "n" + ++started;
        Wire wire = new Wire(server.port());
        Path log = directory.resolve(name + ".log");
        List<String> command =
                DrillNode.words(kind, jars.getOrDefault(kind, ""), server.url(wire.port()), LEASE_MILLIS, name, log);
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve(name + ".out").toFile())
                    .start();
            nodes.put(name, new NodeProcess(name, kind, process, wire));
            present.add(nodes.get(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does the faults in any order. Returns the times without a child in milliseconds, by the fault and the kind of its victim. */
    SortedMap<String, List<Long>> run(List<Fault> all) throws Exception {
        List<Fault> faults = new ArrayList<>(all);
        Collections.shuffle(faults, random);
        SortedMap<String, List<Long>> gaps = new TreeMap<>();
        for (Fault fault : faults) {
            Fault struck;
            do {
                awaitCalm();
                TimeUnit.MILLISECONDS.sleep(random.nextInt((int) LEASE_MILLIS / 4)); // at any moment of a heartbeat
                long calm = awaitChildAfter(System.nanoTime());
                NodeProcess victim = running();
                struck = fault.victim == null || fault.victim == victim.kind ? fault : Fault.STOP;
                String what = struck + " of " + victim.kind;
                gaps.computeIfAbsent(what, first -> new ArrayList<>()).add(strike(struck, victim));
                assertThat(overlap())
                        .as("milliseconds of overlap after %s, calm at %s", what, calm)
                        .isZero();
            } while (struck != fault);
        }
        return gaps;
    }

    /** Nodes that listen need time to find the holder, and the second key has to reach it. */
    private void awaitCalm() throws Exception {
        if (nodes.values().stream().anyMatch(node -> node.kind != Kind.PLAIN)) {
            await("all nodes are connected")
                    .atMost(LIMIT)
                    .pollInSameThread()
                    .ignoreExceptions()
                    .until(this::areAllThere);
            TimeUnit.MILLISECONDS.sleep(LEASE_MILLIS / 2);
        }
    }

    private boolean areAllThere() throws Exception {
        for (NodeProcess node : List.copyOf(present)) {
            if (!node.process.isAlive()) { // highlander run ends when it loses its key or its guard
                replace(node);
            }
            if (Administrator.number(
                            server.url(server.port()),
                            "select count(*) from highlander_node where name = '" + node.name + "'")
                    == 0) {
                return false;
            }
        }
        NodeProcess holder = running();
        String keys =
                "select count(*) from highlander_key k join highlander_node n on n.run_id = k.holder where n.name = '"
                        + holder.name + "'";
        return Administrator.number(server.url(server.port()), keys) >= (holder.kind == Kind.TREE ? 2 : 1);
    }

    /** Returns for how many milliseconds nobody ran. */
    private long strike(Fault fault, NodeProcess victim) throws Exception {
        long at = System.nanoTime();
        switch (fault) {
            case KILL, KILL_TASK, KILL_TREE -> end(victim, "KILL");
            case STOP -> end(victim, "TERM");
            case KILL_RUN_ALONE -> killWhileFrozen(victim.process.pid(), guardOf(victim));
            case KILL_GUARD_ALONE -> killWhileFrozen(guardOf(victim), victim.process.pid());
            case FREEZE -> {
                signal("STOP", victim.process.pid());
                awaitAnother(victim);
                signal("CONT", victim.process.pid());
            }
            case CUT -> {
                victim.wire.silence();
                awaitAnother(victim);
                victim.wire.heal();
            }
            case RESTART -> {
                server.crash();
                server.startAgain();
            }
            case LOSS_OF_COMMITS -> {
                Path copy = directory.resolve("copy");
                signal("STOP", server.pid()); // first, so that it starts no process that the list misses
                List<Long> children = new ArrayList<>();
                ProcessHandle.of(server.pid()).orElseThrow().descendants().forEach(each -> children.add(each.pid()));
                for (long pid : children) {
                    signal("STOP", pid);
                }
                execute("cp", "-a", server.dataDirectory().toString(), copy.toString());
                signal("CONT", server.pid());
                for (long pid : children) {
                    signal("CONT", pid);
                }
                if (random.nextBoolean()) {
                    NodeProcess holder = running();
                    replace(holder); // so that another take is among what is lost
                    awaitAnother(holder);
                }
                server.crash();
                execute("rm", "-rf", server.dataDirectory().toString());
                execute("mv", copy.toString(), server.dataDirectory().toString());
                server.startAgain();
            }
        }
        awaitChildAfter(System.nanoTime());
        return longestGapSince(at);
    }

    /** Starts the replacement only after the takeover, which the start of a JVM would slow down. */
    private void end(NodeProcess victim, String signal) throws Exception {
        signal(signal, victim.process.pid());
        awaitAnother(victim);
        victim.process.waitFor();
        replace(victim);
    }

    private static long guardOf(NodeProcess node) {
        return node.process
                .descendants()
                .filter(each -> each.info().commandLine().orElse("").contains("GuardMain"))
                .findFirst()
                .orElseThrow()
                .pid();
    }

    private void killWhileFrozen(long killed, long frozen) throws Exception {
        int before = terms();
        signal("STOP", frozen);
        signal("KILL", killed);
        TimeUnit.MILLISECONDS.sleep(LEASE_MILLIS / 5);
        signal("CONT", frozen);
        await("another term begins").atMost(LIMIT).pollInSameThread().until(() -> terms() > before);
    }

    private long longestGapSince(long at) {
        List<Span> all = terms.values().stream()
                .sorted(Comparator.comparingLong(Span::first))
                .toList();
        long max = 0;
        for (int i = 1; i < all.size(); i++) {
            if (all.get(i).first > at) {
                max = Math.max(max, all.get(i).first - all.get(i - 1).last);
            }
        }
        return max / MILLI;
    }

    /** Kills a node and starts another one. */
    private void replace(NodeProcess node) throws InterruptedException {
        node.process.destroyForcibly().waitFor();
        node.wire.close();
        present.remove(node);
        start(node.kind);
    }

    /** A process of the server may have ended meanwhile. */
    private static void signal(String name, long pid) throws Exception {
        execute("sh", "-c", "kill -s " + name + " " + pid + " 2>/dev/null || true");
    }

    static void execute(String... command) throws Exception {
        int exit = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (exit != 0) {
            throw new IOException(String.join(" ", command) + " ended with " + exit);
        }
    }

    private void awaitAnother(NodeProcess victim) {
        await("another node takes over from " + victim.name)
                .atMost(LIMIT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .until(() -> !running().equals(victim));
    }

    /** When the first child did something after that moment. */
    private long awaitChildAfter(long moment) {
        return await("somebody runs")
                .atMost(LIMIT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(this::lastMoment, last -> last > moment);
    }

    private long lastMoment() {
        readLogs();
        return terms.values().stream().mapToLong(Span::last).max().orElse(0);
    }

    /** The node whose child did something last. */
    private NodeProcess running() {
        readLogs();
        Span last = terms.values().stream()
                .max(Comparator.comparingLong(Span::last))
                .orElseThrow();
        return Objects.requireNonNull(nodes.get(last.node));
    }

    /** For how many milliseconds two terms ran at once. */
    private long overlap() {
        readLogs();
        List<Long> tokens = terms.keySet().stream().sorted().toList();
        long max = 0;
        for (int i = 1; i < tokens.size(); i++) {
            Span before = terms.get(tokens.get(i - 1));
            Span after = terms.get(tokens.get(i));
            max = Math.max(max, before.last - after.first);
        }
        return (max + MILLI - 1) / MILLI;
    }

    int terms() {
        readLogs();
        return terms.size();
    }

    private void readLogs() {
        for (int i = 1; i <= started; i++) {
            String node = "n" + i;
            Path log = directory.resolve(node + ".log");
            if (!Files.exists(log)) {
                continue;
            }
            try (var in = Files.newByteChannel(log)) {
                long from = read.getOrDefault(log, 0L);
                in.position(from);
                byte[] bytes = new byte[(int) (in.size() - from)];
                int length = in.read(ByteBuffer.wrap(bytes));
                String text = new String(bytes, 0, Math.max(0, length), StandardCharsets.US_ASCII);
                String whole = text.substring(0, text.lastIndexOf('\n') + 1);
                read.put(log, from + whole.length());
                whole.lines().forEach(line -> {
                    String[] parts = line.split(" ", -1);
                    long at = Long.parseLong(parts[0]);
                    terms.merge(
                            Long.parseLong(parts[1]),
                            new Span(node, at, at),
                            (known, next) -> new Span(node, known.first, next.last));
                });
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        for (NodeProcess each : nodes.values()) {
            each.process.destroyForcibly();
            each.wire.close();
        }
    }
}

package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.LocalServer;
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
import java.util.concurrent.TimeUnit;

/**
 * Three processes on a real server. Again and again something happens to the one whose child runs, or to the server, and
 * another child has to start without an overlap.
 */
final class Drill implements AutoCloseable {
    private static final long MILLI = 1_000_000L;
    private static final long LEASE_MILLIS = 3_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final LocalServer server;
    private final Path directory;
    private final Random random;
    /** All that were ever started, by name. */
    private final Map<String, NodeProcess> nodes = new HashMap<>();

    private final Map<Path, Long> read = new HashMap<>();
    private final Map<Long, Span> terms = new HashMap<>();
    private int started;

    enum Fault {
        KILL,
        FREEZE,
        CUT,
        RESTART,
        LOSS_OF_COMMITS
    }

    private record NodeProcess(String name, Process process, Wire wire) {}

    /** The first and the last moment at which the child of a term did something. */
    private record Span(String node, long first, long last) {}

    Drill(LocalServer server, Path directory, long seed) {
        this.server = server;
        this.directory = directory;
        this.random = new Random(seed);
        for (int i = 0; i < 3; i++) {
            start();
        }
    }

    private void start() {
        String name = "n" + ++started;
        Wire wire = new Wire(server.port());
        Path log = directory.resolve(name + ".log");
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                DrillNode.class.getName(),
                server.url(wire.port()),
                Long.toString(LEASE_MILLIS),
                name,
                log.toString());
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve(name + ".out").toFile())
                    .start();
            nodes.put(name, new NodeProcess(name, process, wire));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does so many faults of each kind, in any order, and returns the longest times without a child. */
    Map<Fault, Long> run(int ofEach) throws Exception {
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < ofEach; i++) {
            faults.addAll(List.of(Fault.values()));
        }
        Collections.shuffle(faults, random);
        Map<Fault, Long> longest = new HashMap<>();
        for (Fault fault : faults) {
            long calm = awaitChildAfter(System.nanoTime());
            TimeUnit.MILLISECONDS.sleep(random.nextInt((int) LEASE_MILLIS / 4)); // strikes at any moment of a heartbeat
            long gap = strike(fault);
            longest.merge(fault, gap, Math::max);
            assertThat(overlap())
                    .as("milliseconds of overlap after %s, calm at %s", fault, calm)
                    .isZero();
        }
        return longest;
    }

    /** Returns for how many milliseconds nobody ran. */
    private long strike(Fault fault) throws Exception {
        NodeProcess victim = running();
        long at = System.nanoTime();
        switch (fault) {
            case KILL -> replace(victim);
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

    private long longestGapSince(long at) {
        List<Span> all = terms.values().stream()
                .sorted(Comparator.comparing(Span::first))
                .toList();
        long most = 0;
        for (int i = 1; i < all.size(); i++) {
            if (all.get(i).first > at) {
                most = Math.max(most, all.get(i).first - all.get(i - 1).last);
            }
        }
        return most / MILLI;
    }

    /** Kills a node and starts another one. */
    private void replace(NodeProcess node) throws InterruptedException {
        node.process.destroyForcibly().waitFor();
        node.wire.close();
        start();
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
        Span last =
                terms.values().stream().max(Comparator.comparing(Span::last)).orElseThrow();
        return Objects.requireNonNull(nodes.get(last.node));
    }

    /** For how many milliseconds two terms ran at once. */
    private long overlap() {
        readLogs();
        List<Long> tokens = terms.keySet().stream().sorted().toList();
        long most = 0;
        for (int i = 1; i < tokens.size(); i++) {
            Span before = terms.get(tokens.get(i - 1));
            Span after = terms.get(tokens.get(i));
            most = Math.max(most, before.last - after.first);
        }
        return (most + MILLI - 1) / MILLI;
    }

    int terms() {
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

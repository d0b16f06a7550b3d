package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.Namespaces;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Kills, freezes, disconnects or stops the holder among three processes, again and again. With a quorum of two, no two
 * processes may work at once. Each process has a network of its own.
 *
 * <p>{@code -Dcluster.faults=N} sets the number of faults. Each takes about seven seconds.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
@Tag("thorough")
class QuorumDrillTest {
    private static final @Nullable Integer FAULTS = Integer.getInteger("cluster.faults");

    private enum Fault {
        CUT,
        KILL,
        FREEZE,
        /** An orderly stop. */
        TERMINATE
    }

    /** The time from the first to the last step of a term, in microseconds. */
    private record Work(int node, long from, long to) {}

    /** A node, and what it has reported so far. */
    private static final class Node {
        private final NodeProcess process;
        private int members;
        private long workingSince;
        private boolean killed;

        Node(NodeProcess process) {
            this.process = process;
        }
    }

    private final String cluster = "drill-" + UUID.randomUUID();
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private final List<Work> works = new ArrayList<>();
    private final Map<Fault, List<Long>> takeovers = new EnumMap<>(Fault.class);
    private final Map<Fault, List<Long>> heals = new EnumMap<>(Fault.class);
    private int leaseSeconds = 2;
    private int strays;
    private @Nullable Namespaces network;

    @BeforeEach
    void onlyWithNetworksOfItsOwn() throws Exception {
        assumeTrue(Namespaces.arePermitted(), "network namespaces are needed: Linux, iproute2 and root");
        network = new Namespaces(3);
    }

    @AfterEach
    void closeAll() throws Exception {
        nodes.forEach(node -> node.process.close());
        if (network != null) {
            network.close();
        }
    }

    private Node start(int index, int quorum) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of(cluster, String.valueOf(quorum), String.valueOf(index), String.valueOf(leaseSeconds)));
        for (int i = 0; i < 3; i++) {
            arguments.add(network.address(i) + ":7800");
        }
        return new Node(NodeProcess.start(network.on(index), QuorumDrillNode.class, arguments));
    }

    /** Starts one node first, so that the others find it. */
    private void startAll(int quorum) throws Exception {
        nodes.add(start(0, quorum));
        await("the first node", () -> nodes.get(0).members == 1);
        nodes.add(start(1, quorum));
        nodes.add(start(2, quorum));
    }

    /** Reads the output of all nodes until the condition holds. */
    private void await(String what, BooleanSupplier reached) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (!reached.getAsBoolean()) {
            for (int i = 0; i < nodes.size(); i++) {
                for (String line = nodes.get(i).process.poll(5);
                        line != null;
                        line = nodes.get(i).process.poll()) {
                    read(i, line);
                }
            }
            assertThat(System.nanoTime())
                    .as("%s, within two minutes. The nodes said: %s", what, heard)
                    .isLessThan(end);
        }
    }

    private void read(int index, String line) {
        Node node = nodes.get(index);
        heard.add(index + ": " + line);
        String[] words = line.split(" ", -1);
        long at = Long.parseLong(words[2]);
        switch (words[0]) {
            case "MEMBERS" -> node.members = Integer.parseInt(words[1]);
            case "START" -> node.workingSince = at;
            case "STOP" -> stopped(index, at);
            case "STRAY" -> strays++;
            case "END" -> ended(index, at);
            default -> throw new AssertionError(line);
        }
    }

    private void ended(int index, long at) {
        Node node = nodes.get(index);
        if (node.killed && node.workingSince > 0) {
            stopped(index, at);
        }
        assertThat(node.workingSince).as("a node that ended by itself").isZero();
    }

    private void stopped(int index, long at) {
        assertThat(nodes.get(index).workingSince)
                .as("the start of a term that ends. The nodes said: %s", heard)
                .isPositive();
        works.add(new Work(index, nodes.get(index).workingSince, at));
        nodes.get(index).workingSince = 0;
    }

    private boolean isWhole() {
        return nodes.stream().allMatch(node -> node.members == 3) && working(-1) >= 0;
    }

    /** The index of a working node other than {@code not}, or -1. */
    private int working(int not) {
        for (int i = 0; i < nodes.size(); i++) {
            if (i != not && nodes.get(i).workingSince > 0) {
                return i;
            }
        }
        return -1;
    }

    private void strike(Fault fault, int quorum) throws Exception {
        await("three members, one of which works", this::isWhole);
        int hit = working(-1);
        Node node = nodes.get(hit);
        long at = now();
        switch (fault) {
            case KILL -> {
                node.killed = true; // its term may have ended already, in a line that is still unread
                node.process.signal("KILL");
            }
            case FREEZE -> node.process.signal("STOP");
            case CUT -> network.cutOff(hit);
            case TERMINATE -> node.process.signal("TERM");
        }
        await("another one works after " + fault, () -> working(hit) >= 0);
        takeovers.computeIfAbsent(fault, f -> new ArrayList<>()).add(nodes.get(working(hit)).workingSince - at);
        // If a pause has moved the key early, the fault must still last until the others have noticed it.
        await("a view without it", () -> nodes.get((hit + 1) % 3).members < 3);
        node.members = 0;
        long mended = now();
        switch (fault) {
            case KILL, TERMINATE -> {
                await("the end of its term", () -> node.workingSince == 0);
                node.process.close();
                nodes.set(hit, start(hit, quorum));
            }
            case FREEZE -> node.process.signal("CONT");
            case CUT -> network.connect(hit);
        }
        await("three members, one of which works", this::isWhole);
        heals.computeIfAbsent(fault, f -> new ArrayList<>()).add(now() - mended);
    }

    @Test
    void whoever_is_killed_frozen_or_cut_off_no_two_work_at_once() throws Exception {
        List<Fault> faults = FAULTS == null
                ? List.of(Fault.CUT, Fault.FREEZE, Fault.TERMINATE)
                : new Random(7)
                        .ints(FAULTS, 0, Fault.values().length)
                        .mapToObj(kind -> Fault.values()[kind])
                        .toList();
        startAll(2);

        for (Fault fault : faults) {
            strike(fault, 2);
        }

        report();
        assertThat(works).hasSizeGreaterThanOrEqualTo(faults.size());
        assertThat(worstOverlap()).as("microseconds. The nodes said: %s", heard).isZero();
    }

    @Test
    void a_holder_keeps_its_key_when_a_frozen_standby_is_back() throws Exception {
        leaseSeconds = 16; // A busy machine may delay an acknowledgement for seconds.
        startAll(2);
        await("three members, one of which works", this::isWhole);
        Node holder = nodes.get(working(-1));
        long since = holder.workingSince;

        for (Node standby : nodes) {
            if (standby != holder) {
                standby.process.signal("STOP");
                await("two members", () -> holder.members == 2);
                standby.members = 0;
                standby.process.signal("CONT");
                await("three members again", this::isWhole);
            }
        }

        assertThat(holder.workingSince).as("the term that ran before").isEqualTo(since);
    }

    @Test
    @Tag("drills")
    void a_holder_in_a_crash_loop_is_taken_over_while_it_comes_and_goes() throws Exception {
        // Several restarts fit into a settle, even on a busy machine. Each costs the start of a JVM.
        leaseSeconds = FAULTS == null ? 12 : 30;
        startAll(2);
        await("three members, one of which works", this::isWhole);
        int hit = working(-1);
        Node witness = nodes.get((hit + 1) % 3);
        nodes.get(hit).process.signal("KILL");
        stopped(hit, now());

        long killed = now();
        int restarts = 0;
        while (working(hit) < 0) {
            assertThat(now() - killed)
                    .as("microseconds after the first crash")
                    .isLessThan(TimeUnit.MINUTES.toMicros(5));
            nodes.get(hit).killed = true;
            nodes.get(hit).process.close();
            await("the view without it", () -> witness.members == 2 || working(hit) >= 0);
            nodes.set(hit, start(hit, 2));
            restarts++;
            await("the view with it", () -> witness.members == 3 || working(hit) >= 0);
        }

        System.out.printf(
                "Cluster drill: taken over %.1f s after the first crash, and %d restarts%n",
                (now() - killed) / 1e6, restarts);
        assertThat(worstOverlap()).as("microseconds").isZero();
    }

    @Test
    @Tag("drills")
    void without_a_quorum_the_same_drill_sees_two_that_work_at_once() throws Exception {
        startAll(0);

        strike(Fault.CUT, 0);

        report();
        assertThat(worstOverlap()).as("microseconds").isPositive();
    }

    private void report() {
        System.out.printf(
                "Cluster drill: %d terms, %d stray steps, worst overlap %.3f ms%n",
                works.size(), strays, worstOverlap() / 1000.0);
        takeovers.forEach((fault, times) -> print(fault + ", until another one works", times));
        heals.forEach((fault, times) -> print(fault + ", from its end until all see each other", times));
    }

    private static void print(String what, List<Long> micros) {
        System.out.printf(
                "Cluster drill: %d x %s: %.1f s on average, %.1f s at most%n",
                micros.size(),
                what,
                micros.stream().mapToLong(Long::longValue).average().orElseThrow() / 1e6,
                micros.stream().mapToLong(Long::longValue).max().orElseThrow() / 1e6);
    }

    private static long now() {
        return NodeProcess.micros(Instant.now());
    }

    private long worstOverlap() {
        List<Work> all = new ArrayList<>(works);
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i).workingSince > 0) {
                all.add(new Work(i, nodes.get(i).workingSince, now()));
            }
        }
        long worst = 0;
        for (Work one : all) {
            for (Work other : all) {
                if (one.node != other.node) {
                    worst = Math.max(worst, Math.min(one.to, other.to) - Math.max(one.from, other.from));
                }
            }
        }
        return worst;
    }
}

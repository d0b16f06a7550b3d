package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills and freezes real processes. {@code -Dcluster.figures=N} repeats each fault N times and prints the times. */
@Tag("thorough")
class ClusterProcessesTest {
    /** The takeovers before the measurement, so that the JVMs have compiled the code. */
    private static final int WARM_UP = Integer.getInteger("cluster.warmup", 200);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String cluster = "processes-" + UUID.randomUUID();
    private final List<Integer> ports = FreePorts.of(3);
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Long> ends = new ArrayList<>();

    @BeforeEach
    void onlyWhereSignalsAre() {
        assumeTrue(!System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("win"), "kill -STOP is needed");
    }

    @AfterEach
    void closeAll() {
        nodes.forEach(NodeProcess::close);
    }

    private NodeProcess start(int index, int quorum, int keys) throws IOException {
        NodeProcess node = NodeProcess.start(cluster, ports, index, quorum, keys);
        nodes.add(node);
        return node;
    }

    private NodeProcess startPatient(int index) throws IOException {
        NodeProcess node = NodeProcess.startPatient(cluster, ports, index);
        nodes.add(node);
        return node;
    }

    /** The time of the next such line of this node, in microseconds since 1970. */
    private static long await(NodeProcess node, String what) throws InterruptedException {
        String line = node.next();
        while (!line.startsWith(what)) {
            line = node.next();
        }
        return Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
    }

    private static long now() {
        return NodeProcess.micros(Instant.now());
    }

    @Test
    void a_process_that_is_killed_is_taken_over_at_once() throws Exception {
        NodeProcess first = startPatient(0);
        await(first, "START");
        NodeProcess second = startPatient(1);
        await(second, "MEMBERS 2");
        await(first, "MEMBERS 2");

        long killed = now();
        first.signal("KILL");

        long took = await(second, "START") - killed;
        System.out.println("Cluster: taken over " + took / 1000 + " ms after SIGKILL");
        assertThat(took)
                .as("sooner than any silence is noticed, in microseconds")
                .isLessThan(Loopback.PATIENT.silence().toMillis() * 1000 * 3 / 4);
    }

    @Test
    void a_process_that_is_frozen_knows_it_when_it_resumes() throws Exception {
        start(0, 0, 1);
        start(1, 0, 1);
        NodeProcess holder = awaitHolder();

        holder.signal("STOP");
        awaitStartBeside(holder);
        // Now only its own clock can tell the holder that it has lost the key.
        nodes.get(1 - nodes.indexOf(holder)).kill();
        holder.signal("CONT");

        await(holder, "STOP");
    }

    /** Waits until all nodes see each other and one runs the child. A pause may move the key while they start. */
    private NodeProcess awaitHolder() {
        Set<NodeProcess> seeAll = new HashSet<>();
        Set<NodeProcess> running = new HashSet<>();
        Awaitility.await("one holder among all nodes").atMost(TIMEOUT).until(() -> {
            for (NodeProcess node : nodes) {
                for (String line = node.poll(); line != null; line = node.poll()) {
                    if (line.startsWith("MEMBERS " + nodes.size())) {
                        seeAll.add(node);
                    } else if (line.startsWith("MEMBERS")) {
                        seeAll.remove(node);
                    } else if (line.startsWith("START")) {
                        running.add(node);
                    } else {
                        running.remove(node);
                    }
                }
            }
            return seeAll.size() == nodes.size() && running.size() == 1;
        });
        return running.iterator().next();
    }

    private void awaitStartBeside(NodeProcess holder) {
        List<NodeProcess> others = new ArrayList<>(nodes);
        others.remove(holder);
        Awaitility.await("a start on another node").atMost(TIMEOUT).until(() -> {
            for (NodeProcess node : others) {
                for (String line = node.poll(); line != null; line = node.poll()) {
                    if (line.startsWith("START")) {
                        return true;
                    }
                }
            }
            return false;
        });
    }

    /** The reason of a takeover. */
    private enum Way {
        CLOSE("its singleton is closed"),
        TERM("SIGTERM"),
        KILL("SIGKILL");

        private final String text;

        Way(String text) {
            this.text = text;
        }
    }

    /** Compares with an election by JGroups alone. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    @Tag("on-request")
    void figures() throws Exception {
        Integer times = Integer.getInteger("cluster.figures");
        assumeTrue(times != null, "with -Dcluster.figures=N");
        for (int keys : new int[] {1, 1000}) {
            for (Way way : Way.values()) {
                List<Long> ours = new ArrayList<>();
                List<Long> bare = new ArrayList<>();
                for (int i = 0; i < times; i++) {
                    ours.add(takeover(way, keys));
                    if (keys == 1 && way != Way.CLOSE) {
                        bare.add(election(way));
                    }
                }
                print(keys + " of " + keys + " keys run elsewhere after " + way.text, ours);
                print("a bare election after " + way.text, bare);
                print("of which until the system tells anybody that the process has ended", ends);
                ends.clear();
            }
        }
    }

    /** From the stop of the child, or the kill of its process, to the start of the last child elsewhere, in microseconds. */
    private long takeover(Way way, int keys) throws Exception {
        NodeProcess scratch = start(2, 0, 0);
        await(scratch, "MEMBERS 1");
        NodeProcess first = start(0, 0, keys);
        for (int i = 0; i < keys; i++) {
            await(first, "START");
        }
        NodeProcess second = start(1, 0, keys);
        await(second, "MEMBERS 3");
        await(first, "MEMBERS 3");
        scratch.signal("KILL"); // The JVM has loaded the code for a dead process after that.
        await(second, "MEMBERS 2");
        await(first, "MEMBERS 2");
        warmUp(first, second);
        long last = switchOver(first, second, way, keys);
        nodes.forEach(NodeProcess::close);
        nodes.clear();
        return last;
    }

    /** Moves other keys between the nodes, as a warm-up. */
    private static void warmUp(NodeProcess first, NodeProcess second) throws Exception {
        for (int i = 0; i < WARM_UP; i++) {
            String key = " scratch-" + i;
            first.tell("open" + key);
            await(first, "START" + key);
            second.tell("open" + key);
            first.tell("close" + key);
            await(first, "STOP" + key);
            await(second, "START" + key);
            second.tell("close" + key);
            await(second, "STOP" + key);
        }
    }

    private long switchOver(NodeProcess first, NodeProcess second, Way way, int keys) throws Exception {
        long from = now();
        switch (way) {
            case CLOSE -> {
                for (int key = 0; key < keys; key++) {
                    first.tell("close key-" + key);
                }
            }
            case TERM -> first.signal("TERM");
            case KILL -> first.kill();
        }
        if (way == Way.KILL) {
            ends.add(await(first, "END") - from);
        } else {
            from = await(first, "STOP");
        }
        long last = 0;
        for (int i = 0; i < keys; i++) {
            last = Math.max(last, await(second, "START"));
        }
        return last - from;
    }

    private long election(Way way) throws Exception {
        NodeProcess first = NodeProcess.start(BareElection.class, ports.subList(0, 2), 0);
        nodes.add(first);
        await(first, "START");
        NodeProcess second = NodeProcess.start(BareElection.class, ports.subList(0, 2), 1);
        nodes.add(second);
        await(second, "MEMBERS 2");
        await(first, "MEMBERS 2");
        long took = switchOver(first, second, way, 1);
        nodes.forEach(NodeProcess::close);
        nodes.clear();
        return took;
    }

    private static void print(String what, List<Long> micros) {
        if (!micros.isEmpty()) {
            System.out.println("Cluster: " + what + ": " + millis(micros));
        }
    }

    private static String millis(List<Long> micros) {
        List<Long> sorted = micros.stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                "median %.1f ms, %.1f to %.1f ms",
                sorted.get(sorted.size() / 2) / 1000.0,
                sorted.get(0) / 1000.0,
                sorted.get(sorted.size() - 1) / 1000.0);
    }
}

package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;

import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.judge.Figures;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Measures the first handover in the life of two JVMs. Most JVMs have no second one.
 *
 * <p>Each handover has two new JVMs. The first one runs the child, the second one waits. When both have been idle for a while, the
 * first one is stopped or killed. The ways take turns, so that all of them see the same machine at the same time.
 */
public final class FirstHandover implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** The start of a JVM and its rehearsals are over by then. */
    private static final long REST = millis(4000);
    /** The end of one way's nodes is over by then. */
    private static final long PAUSE = millis(300);

    private static final Lease LEASE = Lease.of(Duration.ofSeconds(10));
    private static final long PERIOD_MILLIS = 10;

    /** The way in which the node that runs the child ends. */
    public enum End {
        /** It gets a SIGTERM. */
        STOP,
        /** It gets a SIGKILL. */
        KILL,
        /** It gets a SIGKILL while it has 2 GB in use, so it takes long to die. Only for a {@link Program.OfClass}. */
        KILL_LARGE
    }

    /**
     * A way to run one child on two nodes.
     *
     * @param title what the table calls it
     * @param program what each node runs
     * @param end how the first node ends
     * @param byHand whether others are compared with it, if their first node ends in the same way
     * @param onServer whether its nodes get the URL of a database of their own; else each gets two addresses, its own one first
     * @param url replaces both, if the nodes use a lock service that the caller has started
     */
    public record Way(
            String title,
            Program program,
            End end,
            boolean byHand,
            boolean onServer,
            @Nullable String url) {
        public Way(String title, Program program, End end, boolean byHand, boolean onServer) {
            this(title, program, end, byHand, onServer, null);
        }
    }

    /** A part of the time from the signal to the first line of the new child. */
    private enum Stage {
        /** Until the last line of the old child, which includes the start of the JVM's shutdown hooks. */
        STOP,
        /** Until the old node has given the key up. After a SIGKILL, the old node does nothing. */
        RELEASE,
        /** Until the new node has the key. */
        GRANT,
        /** Until the new node may start the child. */
        PERMISSION,
        /** Until the first line of the new child. */
        START
    }

    /** Two nodes of one way, of which the second one waits for the key. */
    private record Pair(Times times, NodeProcess first, NodeProcess second) {}

    /** The times of one way. */
    private static final class Times {
        final Way way;
        final List<Long> all = new ArrayList<>();
        final Map<Stage, List<Long>> stages = new EnumMap<>(Stage.class);
        final List<Long> classes = new ArrayList<>();

        Times(Way way) {
            this.way = way;
        }

        void add(Stage stage, long took) {
            stages.computeIfAbsent(stage, _ -> new ArrayList<>()).add(took);
        }

        String cell(Stage stage) {
            List<Long> took = stages.get(stage);
            return took == null ? "–" : Figures.millis(Figures.of(took).median());
        }
    }

    private final Watch watch = new Watch(Listener.none());
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final PostgresServer server;
    private final Path directory;

    private FirstHandover(PostgresServer server, Path directory) {
        this.server = server;
        this.directory = directory;
    }

    /** Measures each way that many times, and returns a table. */
    public static String run(List<Way> ways, int times, Path directory) throws InterruptedException {
        List<Times> measured = ways.stream().map(Times::new).toList();
        try (PostgresServer server = PostgresServer.start(18)) {
            List<Times> order = new ArrayList<>(measured);
            for (int i = 1; i <= times; i++) {
                try (FirstHandover round = new FirstHandover(server, directory)) {
                    round.measure(order, "round-" + i, REST + LEASE.heartbeat() * i / times);
                }
                Collections.reverse(order);
            }
        }
        return table(measured);
    }

    /**
     * The nodes of all ways start together, which saves time, and hand over one after the other. Each round has another {@code rest},
     * so that the ends fall anywhere between two checks or challenges.
     */
    private void measure(List<Times> order, String name, long rest) throws InterruptedException {
        List<List<String>> places = new ArrayList<>();
        List<NodeProcess> firsts = new ArrayList<>();
        for (int i = 0; i < order.size(); i++) {
            Way way = order.get(i).way;
            places.add(way.url != null ? List.of(way.url, way.url) : way.onServer ? onServer() : addresses());
            firsts.add(start(way, name + "-" + i + "-first", places.get(i).get(0), way.end == End.KILL_LARGE));
        }
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < order.size(); i++) {
            Times times = order.get(i);
            NodeProcess first = firsts.get(i);
            watch.await(
                    first.name() + " runs",
                    LIMIT,
                    () -> watch.of(first.name()).running().isPresent());
            pairs.add(new Pair(
                    times,
                    first,
                    start(times.way, name + "-" + i + "-second", places.get(i).get(1), false)));
        }
        for (Pair pair : pairs) {
            watch.await(
                    pair.second.name() + " waits",
                    LIMIT,
                    () -> pair.times.way.program.isReady(
                            watch.of(pair.second.name()).ready(), pair.second.said()));
        }
        firsts.get(0).signal("0"); // starts the shell that sends the signals, before any time counts
        MachineClock.until(MachineClock.nanos() + rest);
        for (Pair pair : pairs) {
            MachineClock.until(MachineClock.nanos() + PAUSE);
            measure(pair.times, pair.first, pair.second);
        }
    }

    private List<String> onServer() {
        String url = server.url(server.newDatabase());
        return List.of(url, url);
    }

    private static List<String> addresses() {
        String one = "127.0.0.1:" + Ports.take();
        String other = "127.0.0.1:" + Ports.take();
        return List.of(one + "," + other, other + "," + one);
    }

    private NodeProcess start(Way way, String name, String place, boolean isLarge) {
        Mode mode = way.program instanceof Program.OfClass node ? node.mode() : Mode.COMMAND;
        Path log = directory.resolve(name + ".log");
        List<String> words =
                new ArrayList<>(way.program.words(new NodeArguments(name, place, log, LEASE, 1, PERIOD_MILLIS, mode)));
        if (isLarge) {
            words.addAll(words.indexOf("-cp"), List.of("-Xms2g", "-Xmx2g", "-XX:+AlwaysPreTouch"));
        }
        NodeProcess node = NodeProcess.start(name, log, words);
        nodes.add(node);
        watch.follow(node);
        return node;
    }

    private void measure(Times times, NodeProcess first, NodeProcess second) throws InterruptedException {
        Way way = times.way;
        long told = MachineClock.nanos();
        first.signal(way.end == End.STOP ? "TERM" : "KILL");
        watch.await(
                second.name() + " takes over",
                LIMIT,
                () -> watch.of(second.name()).running().isPresent()
                        && (way.end != End.STOP
                                || watch.of(first.name()).running().isEmpty()));
        long started = watch.of(second.name()).lastStart();
        long ended = way.end != End.STOP ? told : watch.of(first.name()).lastStop();
        times.all.add(started - told);
        times.add(Stage.STOP, ended - told);
        if (way.program.tellsStages()) {
            OptionalLong released = way.end != End.STOP ? OptionalLong.of(told) : release(first);
            long granted = awaitLine(second, Line.Kind.GRANTED);
            long permitted = awaitLine(second, Line.Kind.STARTING);
            times.classes.add(LoadedClasses.between(ended, released.orElse(ended), first.log())
                    + LoadedClasses.between(ended, started, second.log()));
            if (released.isPresent()) {
                times.add(Stage.RELEASE, released.getAsLong() - ended);
                times.add(Stage.GRANT, granted - released.getAsLong());
            }
            times.add(Stage.PERMISSION, permitted - granted);
            times.add(Stage.START, started - permitted);
        }
        first.close();
        second.close();
    }

    /** The time at which a node that ends gave its key up. Empty if its JVM ended before it could write that. */
    private OptionalLong release(NodeProcess node) throws InterruptedException {
        if (!node.awaitEnd(LIMIT)) {
            throw new DrillException(node.name() + " does not end.");
        }
        watch.look();
        return watch.of(node.name()).first(Line.Kind.RELEASED);
    }

    /** Another thread than the child's writes the lines about changes of state, so they may come after the child's. */
    private long awaitLine(NodeProcess node, Line.Kind kind) throws InterruptedException {
        watch.await(
                node.name() + " writes " + kind,
                LIMIT,
                () -> watch.of(node.name()).first(kind).isPresent());
        return watch.of(node.name()).first(kind).orElseThrow();
    }

    private static String table(List<Times> measured) {
        Map<End, Long> byHand = new EnumMap<>(End.class);
        for (Times times : measured) {
            if (times.way.byHand) {
                byHand.put(times.way.end, Figures.of(times.all).median());
            }
        }
        StringBuilder text = new StringBuilder(
                "| | median ms | p95 | max | by hand = 1 | last line | key given up | key granted"
                        + " | start permitted | first line | classes | settled |\n|---|---|---|---|---|---|---|---|---|---|---|---|\n");
        for (Times times : measured) {
            Figures all = Figures.of(times.all);
            Long other = byHand.get(times.way.end);
            text.append("| " + times.way.title + " | " + all.cells() + " | ");
            text.append(other == null ? "–" : String.format(Locale.ROOT, "%.2f", (double) all.median() / other));
            for (Stage stage : Stage.values()) {
                text.append(" | ").append(times.cell(stage));
            }
            text.append(" | ")
                    .append(
                            times.classes.isEmpty()
                                    ? "–"
                                    : Figures.of(times.classes).median())
                    .append(" | ")
                    .append(times.all.stream()
                            .filter(took -> took > LEASE.nanos() / 2)
                            .count())
                    .append(" |\n");
        }
        return text.toString();
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
        watch.close();
    }
}

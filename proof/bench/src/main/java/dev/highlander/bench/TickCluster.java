package dev.highlander.bench;

import static dev.highlander.drills.judge.MachineClock.millis;
import static dev.highlander.drills.judge.MachineClock.nanos;

import dev.highlander.bench.TickNode.Contender;
import dev.highlander.drills.DrillException;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.Line;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The three nodes of one contender, and the faults that strike them. One thread at a time uses it. */
final class TickCluster implements AutoCloseable {
    /** The length of a freeze or a cut. Every contender gives the node up in this time. */
    private static final long OUTAGE = millis(Timetable.PERIOD + 5_000);

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> SKEWS = List.of("+3s", "-3s", "+0");

    final Contender contender;
    private final Class<?> program;
    private final Path directory;
    private final List<Place> places = new ArrayList<>();
    private final List<Path> logs = new ArrayList<>();
    private int endedByThemselves;

    /** A machine with a wire to the server. Its node is started again whenever it ends. */
    private final class Place {
        final SilentProxy wire;
        final String url;
        List<String> clock = List.of();
        NodeProcess node;

        Place(PostgresServer server, String database) {
            wire = new SilentProxy(server.port());
            url = server.url(database).replace(":" + server.port() + "/", ":" + wire.port() + "/");
            node = start(url, clock);
        }
    }

    /** Each node runs {@code program}, which takes the arguments of {@link TickNode#main}. */
    TickCluster(Contender contender, Class<?> program, PostgresServer server, Path directory) throws IOException {
        this.contender = contender;
        this.program = program;
        this.directory = Files.createDirectories(directory);
        String database = server.newDatabase();
        while (places.size() < SKEWS.size()) {
            places.add(new Place(server, database));
        }
    }

    private NodeProcess start(String url, List<String> clock) {
        String name = "node-" + (logs.size() + 1);
        Path log = directory.resolve(name + ".log");
        logs.add(log);
        List<String> command = new ArrayList<>(clock);
        command.addAll(JavaCommand.of(program, List.of(contender.name(), name, url, log.toString())));
        return NodeProcess.start(name, log, command);
    }

    void awaitNodes() throws InterruptedException {
        await("all nodes have started", () -> places.stream().allMatch(TickCluster::isReady));
    }

    /** Waits until all nodes take part, and each job has finished a run. */
    void warmUp() throws InterruptedException {
        awaitNodes();
        await(
                "each job has run",
                () -> runs(0).stream()
                                .filter(TickCount.Run::finished)
                                .map(TickCount.Run::job)
                                .distinct()
                                .count()
                        == Timetable.JOBS);
    }

    /**
     * Strikes the node that begins the next run, and returns when three nodes take part again.
     *
     * @param faketime the path of libfaketime, which only {@link TickFault#SKEW} needs
     */
    void strike(TickFault fault, String faketime) throws InterruptedException {
        List<Place> old = new ArrayList<>(places);
        Place victim = aim(old);
        switch (fault) {
            case KILL -> replace(victim, "KILL");
            case FREEZE -> {
                victim.node.signal("STOP");
                keepUp(nanos() + OUTAGE);
                victim.node.signal("CONT");
            }
            case CUT -> {
                victim.wire.silence(true, true);
                keepUp(nanos() + OUTAGE);
                victim.wire.heal();
            }
            case DEPLOYMENT, SKEW -> {
                for (String skew : SKEWS) {
                    Place next = old.size() == places.size() ? victim : aim(old);
                    old.remove(next);
                    if (fault == TickFault.SKEW) {
                        next.clock = skewed(faketime, skew);
                    }
                    replace(next, "TERM");
                }
            }
        }
        await("all nodes take part again", () -> places.stream().allMatch(TickCluster::isReady));
    }

    /** The program faketime would start the JVM as its child, and keep signals from it. The monotonic clock stays true. */
    private static List<String> skewed(String faketime, String skew) {
        return List.of(
                "env",
                "LD_PRELOAD=" + faketime,
                "FAKETIME=" + skew,
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0");
    }

    /** Returns the first candidate that begins a run, or any candidate if none does so within three ticks. */
    private Place aim(List<Place> candidates) throws InterruptedException {
        long since = nanos();
        while (nanos() - since < millis(3 * Timetable.SPACING)) {
            for (Place place : candidates) {
                if (beganRun(place, since)) {
                    return place;
                }
            }
            keepUp(nanos() + millis(50));
        }
        return candidates.get(0);
    }

    private static boolean beganRun(Place place, long since) {
        return lines(place.node.log()).stream().anyMatch(line -> line.kind() == Line.Kind.START && line.at() > since);
    }

    /** Waits until a node has begun a run after {@code since}, a moment of {@link MachineClock}, and returns that node. */
    NodeProcess awaitRun(long since) throws InterruptedException {
        await("a run has begun", () -> places.stream().anyMatch(place -> beganRun(place, since)));
        return places.stream()
                .filter(place -> beganRun(place, since))
                .findFirst()
                .orElseThrow()
                .node;
    }

    /** Kills a node, and starts no other in its place. */
    void killForGood(NodeProcess node) throws InterruptedException {
        Place place =
                places.stream().filter(each -> each.node == node).findAny().orElseThrow();
        end(place, "KILL");
        place.wire.close();
        places.remove(place);
    }

    private void replace(Place place, String signal) throws InterruptedException {
        end(place, signal);
        place.node = start(place.url, place.clock);
        await("the new node takes part", () -> isReady(place));
    }

    private void end(Place place, String signal) throws InterruptedException {
        place.node.signal(signal);
        if (!place.node.awaitEnd(LIMIT)) {
            throw new DrillException(
                    place.node.name() + " did not end after SIG" + signal + ". See " + directory + ".");
        }
    }

    /** Waits for a moment of {@link MachineClock}. Replaces each node that ends meanwhile, as Kubernetes or systemd would. */
    void keepUp(long until) throws InterruptedException {
        do {
            for (Place place : places) {
                if (!place.node.isAlive()) {
                    if (!isReady(place)) {
                        throw new DrillException(place.node.name() + " did not start. See " + directory + ".");
                    }
                    endedByThemselves++;
                    place.node = start(place.url, place.clock);
                }
            }
            MachineClock.until(Math.min(until, nanos() + millis(200)));
        } while (nanos() < until);
    }

    private void await(String what, BooleanSupplier done) throws InterruptedException {
        long since = nanos();
        while (!done.getAsBoolean()) {
            if (nanos() - since > LIMIT.toNanos()) {
                throw new DrillException("Waited in vain until " + what + ". See " + directory + ".");
            }
            keepUp(nanos() + millis(200));
        }
    }

    private static boolean isReady(Place place) {
        return lines(place.node.log()).stream().anyMatch(line -> line.kind() == Line.Kind.READY);
    }

    /** The runs of all nodes so far; see {@link TickCount#runs}. */
    List<TickCount.Run> runs(long origin) {
        return logs.stream()
                .flatMap(log -> TickCount.runs(lines(log), origin).stream())
                .toList();
    }

    int endedByThemselves() {
        return endedByThemselves;
    }

    private static List<Line> lines(Path log) {
        try {
            String text = Files.exists(log) ? Files.readString(log) : "";
            return text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(Line::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops all nodes in order. A node that is killed under libfaketime leaves its shared memory behind. */
    void stop() throws InterruptedException {
        for (Place place : places) {
            if (place.node.isAlive()) {
                end(place, "TERM");
            }
        }
    }

    /** Kills all nodes. */
    @Override
    public void close() {
        for (Place place : places) {
            place.node.close();
            place.wire.close();
        }
    }
}

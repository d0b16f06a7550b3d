package dev.highlander.drills;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.Body;
import dev.highlander.drills.judge.Judge;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.drills.judge.Marker;
import dev.highlander.drills.judge.Marker.What;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.drills.site.Servers;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Three nodes, each in a process of its own with a wire of its own to each server; whoever dies is replaced. */
public final class Cluster implements AutoCloseable {
    /** How long a JVM may take to start and to connect on a busy machine. */
    static final Duration START_LIMIT = Duration.ofMinutes(2);

    private static final int SIZE = 3;

    private static final long COMMAND_PERIOD = 40;

    private final Site site;
    private final Setup setup;
    private final Listener listener;
    /** Runs in place of the set-up's class. */
    private final Optional<Program> program;

    private final Watch watch;
    private final List<Place> places = new ArrayList<>();
    private final List<Marker> markers = new ArrayList<>();
    private volatile boolean closed;

    /** A node's place, and who has it at present. */
    private static final class Place {
        final int number;
        final List<SilentProxy> wires;
        int generation;
        volatile NodeProcess node;

        Place(int number, List<SilentProxy> wires, NodeProcess node) {
            this.number = number;
            this.wires = wires;
            this.node = node;
        }
    }

    /**
     * What runs.
     *
     * @param main the node's program
     * @param mode what it runs under the key
     * @param lease of the locks
     * @param directory where the logs go
     * @param ledger whether the nodes keep the ledger
     * @param released the jar of an earlier version, which the first node and its replacements run
     */
    public record Setup(
            Class<?> main,
            NodeArguments.Mode mode,
            Lease lease,
            Path directory,
            boolean ledger,
            Optional<Path> released) {
        /** With all nodes of this version. */
        public Setup(Class<?> main, NodeArguments.Mode mode, Lease lease, Path directory, boolean ledger) {
            this(main, mode, lease, directory, ledger, Optional.empty());
        }

        /** Without a ledger. */
        public Setup(Class<?> main, NodeArguments.Mode mode, Lease lease, Path directory) {
            this(main, mode, lease, directory, false);
        }
    }

    private Cluster(Site site, Setup setup, Listener listener, Optional<Program> program) {
        this.program = program;
        this.site = site;
        this.setup = setup;
        this.listener = listener;
        this.watch = new Watch(listener);
        try {
            Files.createDirectories(setup.directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (int number = 1; number <= SIZE; number++) {
            List<SilentProxy> wires = site.newWires();
            places.add(new Place(number, wires, start("node-" + number, wires)));
        }
    }

    /** Three nodes that contend through Highlander and run a task that makes sure of its term before each step. */
    public static Cluster of(PostgresServer server, Lease lease, Path directory, Listener listener) {
        return start(server, new Setup(DrillNode.class, NodeArguments.Mode.CAREFUL_TASK, lease, directory), listener);
    }

    /** Three nodes that hold a {@code pg_advisory_lock} by hand, for comparison. */
    public static Cluster byHand(PostgresServer server, Lease lease, Path directory, Listener listener) {
        return start(server, new Setup(NaiveNode.class, NodeArguments.Mode.TASK, lease, directory), listener);
    }

    /** Three nodes of any kind. */
    public static Cluster start(PostgresServer server, Setup setup, Listener listener) {
        return start(Servers.of(server), setup, listener);
    }

    /** Three nodes of any kind, on any lock service. */
    public static Cluster start(Site site, Setup setup, Listener listener) {
        return new Cluster(site, setup, listener, Optional.empty());
    }

    /** Three nodes that are {@code highlander run}, each with its guard. */
    static Cluster ofCommands(Site site, Program.OfCommand command, Lease lease, Path directory) {
        Setup setup = new Setup(UrlNode.class, NodeArguments.Mode.COMMAND, lease, directory);
        return new Cluster(site, setup, Listener.none(), Optional.of(command));
    }

    private NodeProcess start(String name, List<SilentProxy> wires) {
        NodeArguments arguments = new NodeArguments(
                name,
                site.url(wires.stream().map(SilentProxy::port).toList()),
                setup.directory.resolve(name + ".log"),
                setup.lease,
                1,
                setup.mode == NodeArguments.Mode.COMMAND ? COMMAND_PERIOD : Body.PERIOD / 1_000_000,
                setup.mode,
                setup.ledger);
        NodeProcess node = setup.released.isPresent() && name.startsWith("node-1")
                ? NodeProcess.start(
                        name, arguments.log(), JavaCommand.on(setup.released.get(), setup.main, arguments.words()))
                : program.map(other -> NodeProcess.start(other, arguments))
                        .orElseGet(() -> NodeProcess.start(setup.main, arguments));
        if (closed) { // by a shutdown hook, meanwhile
            node.close();
        }
        watch.follow(node);
        return node;
    }

    Site site() {
        return site;
    }

    Lease lease() {
        return setup.lease;
    }

    Watch watch() {
        return watch;
    }

    List<NodeProcess> nodes() {
        return places.stream().map(place -> place.node).toList();
    }

    List<SilentProxy> wires(NodeProcess node) {
        return place(node).wires;
    }

    private Place place(NodeProcess node) {
        return places.stream()
                .filter(place -> place.node == node)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(node.name() + " has been replaced."));
    }

    /** Notes what was done to a node, now. */
    void mark(What what, NodeProcess node, Fault fault) {
        mark(MachineClock.nanos(), what, node, fault);
    }

    void mark(long at, What what, NodeProcess node, Fault fault) {
        Marker marker = new Marker(at, what, node.name(), fault);
        synchronized (markers) {
            markers.add(marker);
            if (!closed) { // a shutdown hook may be removing the directory
                marker.appendTo(setup.directory);
            }
        }
        listener.did(marker);
    }

    /** Waits until all nodes contend and exactly one of them is at work, and returns that one. */
    public NodeProcess awaitCalm(Duration max) throws InterruptedException {
        List<NodeProcess> working = new ArrayList<>();
        watch.await("three nodes contend and one works", max, () -> {
            working.clear();
            working.addAll(atWork(MachineClock.nanos()));
            return allReady() && working.size() == 1;
        });
        return working.get(0);
    }

    private boolean allReady() {
        requireAlive();
        return nodes().stream().allMatch(this::isReady);
    }

    private boolean isReady(NodeProcess node) {
        Tail tail = watch.of(node.name());
        return program.map(other -> tail.running().isPresent() || other.isReady(tail.ready(), node.said()))
                .orElse(tail.ready());
    }

    private void requireAlive() {
        for (NodeProcess node : nodes()) {
            if (!node.isAlive()) {
                throw new DrillException(node.name() + " has ended by itself. Its output:\n" + node.said());
            }
        }
    }

    /** The nodes whose body has written just before {@code now}. */
    private List<NodeProcess> atWork(long now) {
        long fresh = now - Judge.FRESH / 2;
        return nodes().stream()
                .filter(node -> watch.of(node.name()).lastRun() >= fresh
                        && watch.of(node.name()).running().isPresent())
                .toList();
    }

    /** The present time, if only this node works. The judge counts a fault with that time as a hit. */
    OptionalLong nowIfAtWork(NodeProcess node) {
        synchronized (watch) {
            watch.look();
            long now = MachineClock.nanos();
            return atWork(now).equals(List.of(node)) ? OptionalLong.of(now) : OptionalLong.empty();
        }
    }

    /** The node whose body began last. */
    Optional<NodeProcess> newest() {
        return nodes().stream()
                .max(Comparator.comparingLong(node -> watch.of(node.name()).lastStart()));
    }

    /** Waits for the end of a node, notes it, and starts another in its place. */
    void replace(NodeProcess node, Fault fault) throws InterruptedException {
        if (!node.awaitEnd(Duration.ofSeconds(20))) {
            throw new DrillException(node.name() + " does not end after " + fault + ".");
        }
        mark(What.DEAD, node, fault);
        Place place = place(node);
        place.generation++;
        place.node = start("node-" + place.number + "." + place.generation, place.wires);
    }

    /** What the judge says so far. */
    public Verdict verdict() {
        synchronized (markers) {
            return Judge.judge(watch.logs(), List.copyOf(markers));
        }
    }

    /** Kills all nodes, frozen ones too; safe to call from a shutdown hook, and more than once. */
    @Override
    public void close() {
        synchronized (markers) {
            closed = true;
        }
        nodes().forEach(NodeProcess::close);
        places.forEach(place -> place.wires.forEach(SilentProxy::close));
        watch.close();
    }
}

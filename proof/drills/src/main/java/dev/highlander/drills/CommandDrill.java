package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.CommandVerdict;
import dev.highlander.drills.judge.Judge;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.drills.judge.MachineLoad;
import dev.highlander.drills.judge.Marker;
import dev.highlander.drills.judge.Marker.What;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Three {@code highlander run} with one key, on any lock service and with any guard. Again and again something happens to the
 * node whose command runs, and another one takes over. The commands write a line every two milliseconds.
 */
public final class CommandDrill implements AutoCloseable {
    static final int NODES = 3;

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final long LOOK = millis(20);
    /** A command that writes nothing for so long has ended, also on a busy machine. */
    private static final long QUIET = millis(500);

    private static final long AFTERMATH = millis(300);

    /**
     * Logs as {@link Job} does, and starts much faster than a JVM. {@code CLOCK_MONOTONIC} is {@link MachineClock}. After a
     * freeze, {@code usleep} returns at once, and {@code select} would not.
     */
    static final String COMMAND = """
            use Time::HiRes qw(clock_gettime usleep CLOCK_MONOTONIC);
            my $ended = 0;
            $SIG{TERM} = sub { $ended = 1 };
            open(my $log, '>>', $ARGV[0]) or die;
            sub note {
                my $nanos = 1e9 * clock_gettime(CLOCK_MONOTONIC);
                syswrite($log, sprintf("%d %s %s\\n", $nanos, $_[0], $ENV{HIGHLANDER_TOKEN}));
            }
            note('START');
            until ($ended) { usleep(2000); note('RUN') }
            note('STOP');
            """;

    private final Setup setup;
    private final Random random;
    private final Watch watch = new Watch(Listener.none());
    private final MachineLoad load = new MachineLoad();
    private final List<Marker> markers = new ArrayList<>();
    private final List<Node> present = new ArrayList<>();
    private final List<Node> all = new ArrayList<>();
    private final Thread hook = new Thread(this::killAll, "end-of-command-drill");
    private int started;

    /**
     * The nodes, and where they keep their key and their logs.
     *
     * @param launcher the words that start {@code highlander}
     * @param place where its key is
     * @param options of {@code highlander run}, besides those of the place
     * @param lease the lease that these options set
     * @param directory where the logs go
     */
    public record Setup(List<String> launcher, LockPlace place, List<String> options, Lease lease, Path directory) {}

    /** {@code number} is that of its machine, which the next node there takes over. */
    private record Node(int number, String name, Process process, Path messages) {
        /** The wrapper, its guard, and the command. */
        long[] processes() {
            return LongStream.concat(
                            LongStream.of(process.pid()), process.descendants().mapToLong(ProcessHandle::pid))
                    .toArray();
        }
    }

    /** Starts the nodes. {@code seed} decides at which moment each fault strikes. */
    public CommandDrill(Setup setup, long seed) {
        this.setup = setup;
        this.random = new Random(seed);
        Runtime.getRuntime().addShutdownHook(hook);
        for (int number = 0; number < NODES; number++) {
            present.add(start(number));
        }
    }

    private Node start(int number) {
        String name = "node-" + number + "." + started++;
        Path log = setup.directory.resolve(name + ".log");
        Path messages = setup.directory.resolve(name + ".out");
        List<String> words = new ArrayList<>(setup.place.prefix(number));
        words.addAll(setup.launcher);
        words.addAll(List.of("run", "-v", "--key", "drill", "--node", name));
        words.addAll(setup.options);
        words.addAll(setup.place.options(number));
        words.addAll(List.of("--", "perl", "-e", COMMAND, log.toString()));
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(messages.toFile());
        try {
            Node node = new Node(number, name, builder.start(), messages);
            synchronized (all) {
                all.add(node);
            }
            watch.follow(name, log);
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Each fault hits a running command, while all other nodes wait for the key. */
    public void run(List<Fault> faults) throws InterruptedException {
        for (Fault fault : faults) {
            while (!strike(fault, awaitCalm())) {
                // The command had just ended, or the machine was too busy to tell.
            }
        }
        awaitCalm();
    }

    private Node awaitCalm() throws InterruptedException {
        long end = MachineClock.nanos() + LIMIT.toNanos();
        while (true) {
            List<Node> atWork =
                    present.stream().filter(node -> hasWritten(node, QUIET)).toList();
            if (atWork.size() == 1
                    && hasWritten(atWork.get(0), Judge.FRESH / 2)
                    && present.stream().allMatch(this::isReady)) {
                return atWork.get(0);
            }
            if (MachineClock.nanos() > end) {
                throw new DrillException("Not within " + LIMIT + ": one node works and the others are ready. Now: "
                        + watch + ". Their messages are in " + setup.directory + ".");
            }
            MachineClock.until(MachineClock.nanos() + LOOK);
        }
    }

    private boolean hasWritten(Node node, long within) {
        return lastRun(node) > MachineClock.nanos() - within;
    }

    private long lastRun(Node node) {
        synchronized (watch) {
            return watch.of(node.name).lastRun();
        }
    }

    private boolean isReady(Node node) {
        if (!node.process.isAlive()) {
            throw new DrillException(node.name + " has ended by itself; see " + node.messages + ".");
        }
        try {
            return setup.place.isReady(Files.readString(node.messages));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the fault hit a running command. If not, nothing was done. */
    private boolean strike(Fault fault, Node victim) throws InterruptedException {
        MachineClock.until(MachineClock.nanos() + random.nextLong(setup.lease.heartbeat()));
        long[] processes = victim.processes();
        long lastRun = lastRun(victim); // read first: the judge counts only lines before the fault
        long at = MachineClock.nanos();
        if (lastRun < at - Judge.FRESH) {
            return false;
        }
        mark(at, What.FAULT, victim, fault);
        switch (fault) {
            case SIGTERM -> end(victim, fault, "TERM", victim.process.pid());
            case SIGKILL -> end(victim, fault, "KILL", victim.process.pid());
            case SIGKILL_GROUP -> end(victim, fault, "KILL", processes);
            case FREEZE_NODE -> freeze(victim, fault, victim.process.pid());
            case FREEZE_GROUP -> freeze(victim, fault, processes);
            case SILENCE -> cutOff(victim);
            default -> throw new IllegalArgumentException("Commands have no drill for this: " + fault);
        }
        return true;
    }

    private void end(Node victim, Fault fault, String signal, long... processes) throws InterruptedException {
        long at = MachineClock.nanos();
        Signals.sendAll(signal, processes);
        if (!victim.process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new DrillException(victim.name + " does not end after " + fault + ".");
        }
        awaitTakeover(victim, at); // the start of another JVM would slow it down
        present.set(victim.number, start(victim.number));
    }

    private void freeze(Node victim, Fault fault, long... processes) throws InterruptedException {
        long at = MachineClock.nanos();
        Signals.sendAll("STOP", processes);
        mark(MachineClock.nanos(), What.FROZEN, victim, fault);
        try {
            if (!setup.place.waitsForFrozen()) {
                awaitTakeover(victim, at);
            }
            MachineClock.until(at + setup.lease.nanos() + setup.lease.settle() + millis(100));
        } finally {
            mark(MachineClock.nanos(), What.RESUMED, victim, fault);
            Signals.sendAll("CONT", processes);
        }
        MachineClock.until(MachineClock.nanos() + AFTERMATH);
    }

    private void cutOff(Node victim) throws InterruptedException {
        long at = MachineClock.nanos();
        setup.place.cutOff(victim.number);
        try {
            awaitTakeover(victim, at);
            MachineClock.until(MachineClock.nanos() + AFTERMATH);
        } finally {
            mark(MachineClock.nanos(), What.HEALED, victim, Fault.SILENCE);
            setup.place.connect(victim.number);
        }
        MachineClock.until(MachineClock.nanos() + AFTERMATH);
    }

    private void awaitTakeover(Node victim, long at) throws InterruptedException {
        watch.await("a command starts after that of " + victim.name, LIMIT, () -> watch.lastStart() > at);
    }

    private void mark(long at, What what, Node node, Fault fault) {
        Marker marker = new Marker(at, what, node.name, fault);
        markers.add(marker);
        marker.appendTo(setup.directory);
    }

    /** Ends all nodes, and judges what their commands wrote. */
    public CommandVerdict end() throws InterruptedException {
        killAll();
        for (Node node : all) {
            node.process.waitFor();
            mark(MachineClock.nanos(), What.DEAD, node, Fault.SIGKILL);
        }
        MachineClock.until(MachineClock.nanos() + AFTERMATH); // their guards kill the commands
        return CommandVerdict.of(watch.logs(), markers, setup.place.runsOnBothSides(), load);
    }

    /** Kills the nodes. Their guards kill the commands. */
    private void killAll() {
        synchronized (all) {
            all.stream().filter(node -> node.process.isAlive()).forEach(node -> {
                Signals.sendAll("CONT", node.processes());
                node.process.destroyForcibly();
            });
        }
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(hook);
        watch.close();
        load.close();
        setup.place.close();
    }
}

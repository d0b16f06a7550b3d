package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.drills.DrilledJob.Kind;
import dev.highlander.drills.JobDrillNode.Service;
import dev.highlander.drills.JobStory.Work;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.drills.judge.Marker;
import dev.highlander.drills.judge.Marker.What;
import dev.highlander.drills.site.Site;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs the {@link DrilledJob}s on three processes, and aims faults and deployments at their ticks. Used by one thread. */
final class JobDrill implements AutoCloseable {
    static final List<Fault> FAULTS_OF_NODES = List.of(
            Fault.SIGTERM,
            Fault.SIGKILL,
            Fault.FREEZE_NODE,
            Fault.FREEZE_SHORT,
            Fault.SILENCE,
            Fault.SILENCE_FROM_SERVER);

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** A record has twenty entries, which last for at least half a minute. */
    private static final long COLLECT_EVERY = millis(5000);

    final JobStory story = new JobStory();

    private final Service service;
    private final Site site;
    private final Lease lease;
    private final Path logs;
    private final Random random;
    private final List<Instance> instances = new ArrayList<>();
    private @Nullable Locks reader;
    private long collectAt;
    private int started;

    private record Instance(NodeProcess process, SilentProxy wire, InputStream log, StringBuilder unread) {
        String name() {
            return process.name();
        }
    }

    JobDrill(Service service, Site site, Lease lease, Path logs, long seed) {
        this.service = service;
        this.site = site;
        this.lease = lease;
        this.logs = logs;
        this.random = new Random(seed);
    }

    void begin() throws IOException, InterruptedException {
        for (int i = 0; i < 3; i++) {
            start();
        }
        awaitRunOfEachJob();
        if (service.stores()) {
            reader = service.open(site.url(site.ports()), "reader", lease);
        }
    }

    /** Replaces each instance: a new one comes, and then an old one stops. */
    void deploy() throws IOException, InterruptedException {
        for (Instance old : List.copyOf(instances)) {
            start();
            awaitCalm();
            aim(story.state(old.name()).keys());
            mark(What.FAULT, old, Fault.SIGTERM);
            end(old, Fault.SIGTERM);
        }
    }

    /** Strikes the holder of a job just before its tick, at the tick, or during the run. */
    void strike(Fault fault) throws IOException, InterruptedException {
        awaitCalm();
        String key = aim(List.of());
        Instance victim = instances.stream()
                .filter(each -> story.state(each.name()).keys().contains(key))
                .findFirst()
                .orElse(instances.get(0));
        mark(What.FAULT, victim, fault);
        switch (fault) {
            case SIGTERM, SIGKILL -> {
                end(victim, fault);
                start();
            }
            case FREEZE_NODE, FREEZE_SHORT -> {
                victim.process.signal("STOP");
                mark(What.FROZEN, victim, fault);
                pass(lease.nanos() / 2);
                if (fault == Fault.FREEZE_NODE) {
                    awaitTakeoverFrom(victim);
                }
                mark(What.RESUMED, victim, fault);
                victim.process.signal("CONT");
            }
            case SILENCE, SILENCE_FROM_SERVER -> {
                victim.wire.silence(fault == Fault.SILENCE, true);
                awaitTakeoverFrom(victim);
                mark(What.HEALED, victim, fault);
                victim.wire.heal();
            }
            default -> {
                site.strike(fault, victim.name(), List.of(victim.wire));
                if (fault == Fault.SPLIT) {
                    awaitTakeoverFrom(victim);
                }
                awaitSuccess();
                site.repair(fault);
            }
        }
        awaitSuccess();
    }

    /** Waits until a new run of any job has succeeded, so that no fault meets nodes that do nothing. */
    private void awaitSuccess() throws InterruptedException {
        long since = JobStory.now();
        await(
                "a run succeeds",
                () -> DrilledJob.ALL.stream()
                        .flatMap(job -> story.runs(job).stream())
                        .anyMatch(run -> run.begin > since && run.ending.equals("DONE")));
    }

    /** Waits for a moment near the next tick of a job of these keys, or of any key if there are none. Returns its key. */
    private String aim(List<String> keys) throws InterruptedException {
        long earliest = JobStory.now() / millis(1) + 200 + random.nextInt(500);
        long next = Long.MAX_VALUE;
        String key = "";
        for (DrilledJob job : DrilledJob.ALL) {
            List<Work> runs = story.runs(job);
            if (!runs.isEmpty() && (keys.isEmpty() || keys.contains(job.key()))) {
                Work last = runs.get(runs.size() - 1);
                long from = job.kind() == Kind.DELAY ? last.end / millis(1) : last.tick;
                long tick = from + (Math.floorDiv(earliest - from, job.period()) + 1) * job.period();
                key = tick < next ? job.key() : key;
                next = Math.min(next, tick);
            }
        }
        long offset = switch (random.nextInt(3)) {
            case 0 -> -random.nextLong(millis(30));
            case 1 -> random.nextLong(millis(15));
            default -> millis(50) + random.nextLong(millis(270));
        };
        long moment = next == Long.MAX_VALUE ? JobStory.now() : millis(next) + offset;
        MachineClock.until(MachineClock.nanos() + moment - JobStory.now());
        return key;
    }

    /** Waits until each job has run again. The jobs of cron only do so once a minute, so they don't count. */
    void awaitRunOfEachJob() throws InterruptedException {
        awaitCalm();
        long since = JobStory.now();
        await(
                "each job runs",
                () -> DrilledJob.ALL.stream()
                        .allMatch(job -> job.kind() == Kind.CRON
                                || story.runs(job).stream().anyMatch(run -> run.begin > since)));
    }

    /** Stops all instances in an orderly way, and reads the records a last time. */
    void finish() throws IOException, InterruptedException {
        awaitRunOfEachJob();
        while (!instances.isEmpty()) {
            awaitCalm();
            end(instances.get(0), Fault.SIGTERM);
        }
        await("the records can be read", this::collect);
    }

    private void start() throws IOException {
        String name = "node-" + ++started;
        Path log = Files.createFile(logs.resolve(name + ".log"));
        SilentProxy wire = site.newWires().get(0);
        List<String> arguments = List.of(
                service.name(),
                site.url(List.of(wire.port())),
                name,
                "" + lease.length().toMillis(),
                log.toString());
        NodeProcess process = NodeProcess.start(name, log, JavaCommand.of(JobDrillNode.class, arguments));
        instances.add(new Instance(process, wire, new FileInputStream(log.toFile()), new StringBuilder()));
    }

    private void end(Instance instance, Fault fault) throws IOException, InterruptedException {
        instance.process.signal(fault == Fault.SIGKILL ? "KILL" : "TERM");
        if (!instance.process.awaitEnd(TIMEOUT)) {
            throw new DrillException(instance.name() + " does not end after " + fault + ".");
        }
        mark(What.DEAD, instance, fault);
        read(instance);
        instances.remove(instance);
        instance.wire.close();
        instance.log.close();
    }

    private void mark(What what, Instance instance, Fault fault) {
        Marker marker = new Marker(JobStory.now(), what, instance.name(), fault);
        story.markers.add(marker);
        marker.appendTo(logs);
    }

    private void awaitCalm() throws InterruptedException {
        await(
                "all instances are connected, and each key has one holder",
                () -> holdAllKeys(instances)
                        && instances.stream()
                                .allMatch(each -> story.state(each.name()).ready()));
    }

    /** Also waits a moment, so that late ticks run while the victim is away. */
    private void awaitTakeoverFrom(Instance victim) throws InterruptedException {
        List<Instance> others =
                instances.stream().filter(each -> !each.equals(victim)).toList();
        await("others take over from " + victim.name(), () -> holdAllKeys(others));
        pass(millis(200));
    }

    private boolean holdAllKeys(List<Instance> holders) {
        return holders.stream()
                .flatMap(each -> story.state(each.name()).keys().stream())
                .sorted()
                .toList()
                .equals(DrilledJob.keys());
    }

    private void await(String what, BooleanSupplier isSo) throws InterruptedException {
        long deadline = MachineClock.nanos() + TIMEOUT.toNanos();
        while (true) {
            for (Instance each : instances) {
                read(each);
                if (!each.process.isAlive()) {
                    throw new DrillException(each.name() + " has ended by itself. Its output:\n" + each.process.said());
                }
            }
            if (MachineClock.nanos() > collectAt && collect()) {
                collectAt = MachineClock.nanos() + COLLECT_EVERY;
            }
            if (isSo.getAsBoolean()) {
                return;
            }
            if (MachineClock.nanos() > deadline) {
                throw new DrillException("The drill waited in vain until " + what + ". The logs are in " + logs + ".");
            }
            pass(millis(100));
        }
    }

    private static void pass(long nanos) throws InterruptedException {
        MachineClock.until(MachineClock.nanos() + nanos);
    }

    private void read(Instance instance) {
        StringBuilder unread = instance.unread;
        try {
            unread.append(new String(instance.log.readAllBytes(), US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        int whole = unread.lastIndexOf("\n") + 1;
        unread.substring(0, whole).lines().forEach(line -> story.add(instance.name(), line));
        unread.delete(0, whole);
    }

    /** Reads the store itself, because a node might report more than it has stored. Returns false if the server is away. */
    private boolean collect() {
        try {
            if (reader != null && reader.jobRecords().absence().isEmpty()) {
                for (String text : reader.jobRecords().readAll().values()) {
                    JobRecord.parse(text).ifPresent(record -> story.add(record.name(), record.history()));
                }
            }
            return true;
        } catch (LocksUnavailableException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        instances.forEach(each -> each.process.close());
        for (Instance each : instances) {
            each.wire.close();
            each.log.close();
        }
        if (reader != null) {
            reader.close();
        }
    }
}

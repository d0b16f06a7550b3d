package dev.highlander.bench;

import static dev.highlander.bench.Timetable.PERIOD;
import static dev.highlander.bench.Timetable.SPACING;
import static dev.highlander.drills.judge.MachineClock.millis;
import static dev.highlander.drills.judge.MachineClock.nanos;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.bench.TickNode.Contender;
import dev.highlander.drills.DrillException;
import dev.highlander.drills.judge.MachineLoad;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Strikes all contenders with the same fault at the same tick, and prints what became of the ticks. */
final class Ticks implements AutoCloseable {
    /** The least time after a fault in which late ticks can still run. */
    private static final long RECOVERY = 20_000;

    private final long origin = System.currentTimeMillis() - nanos() / 1_000_000;
    private final List<TickCluster> clusters = new CopyOnWriteArrayList<>();
    private final List<Round> rounds = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The ticks from one fault up to the next. */
    private record Round(TickFault fault, long from, long until) {}

    private interface Step {
        void take(TickCluster cluster) throws InterruptedException;
    }

    private Ticks() {}

    /** Causes each fault {@code times} times; only those in {@code words}, unless that is empty. */
    static void run(int times, List<String> words) throws IOException, InterruptedException {
        List<TickFault> faults = new ArrayList<>(Stream.of(TickFault.values())
                .filter(fault -> words.isEmpty() || words.contains(fault.word()))
                .toList());
        String faketime = faketime();
        if (faketime.isEmpty() && faults.remove(TickFault.SKEW)) {
            System.out.println("The fault skew is left out, because the program faketime is missing.");
        }
        if (faults.isEmpty()) {
            return;
        }
        Path logs = Files.createTempDirectory("highlander-bench-");
        System.err.println("highlander bench: starting the nodes; logs in " + logs);
        try (PostgresServer server = PostgresServer.start(18);
                MachineLoad load = new MachineLoad();
                Ticks ticks = new Ticks()) {
            // A frozen node would not notice that this process has ended.
            Runtime.getRuntime().addShutdownHook(new Thread(ticks::close));
            for (Contender contender : Contender.values()) {
                ticks.clusters.add(new TickCluster(contender, TickNode.class, server, logs.resolve(contender.name())));
            }
            ticks.onAll(TickCluster::warmUp);
            long began = nanos();
            ticks.strike(
                    faults.stream()
                            .flatMap(fault -> Collections.nCopies(times, fault).stream())
                            .toList(),
                    faketime);
            System.out.println("\n" + times + " of each fault; " + load.between(began, nanos()) + "\n");
            System.out.print(ticks.table(faults));
            ticks.onAll(TickCluster::stop);
        }
    }

    /** The library that the program faketime preloads, or an empty text without that program. */
    private static String faketime() throws InterruptedException {
        try {
            Process asked = new ProcessBuilder("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD").start();
            String library = new String(asked.getInputStream().readAllBytes(), UTF_8).strip();
            return asked.waitFor() == 0 ? library : "";
        } catch (IOException _) {
            return "";
        }
    }

    private void strike(List<TickFault> faults, String faketime) throws InterruptedException {
        long from = justBeforeTick(now() + SPACING);
        waitUntil(from);
        for (TickFault fault : faults) {
            System.err.println("highlander bench: " + fault.word());
            onAll(cluster -> cluster.strike(fault, faketime));
            long until = Math.max(from + 2 * PERIOD, justBeforeTick(now() + RECOVERY));
            waitUntil(until);
            rounds.add(new Round(fault, from, until));
            from = until;
        }
        waitUntil(from + 3 * SPACING); // The last runs end, also on a node whose clock is behind.
    }

    private long now() {
        return origin + nanos() / 1_000_000;
    }

    private static long justBeforeTick(long time) {
        return time - time % SPACING + SPACING - 200;
    }

    private void waitUntil(long time) throws InterruptedException {
        onAll(cluster -> cluster.keepUp(millis(time - origin)));
    }

    private void onAll(Step step) throws InterruptedException {
        List<Future<?>> steps = new ArrayList<>();
        for (TickCluster cluster : clusters) {
            steps.add(threads.submit(() -> {
                step.take(cluster);
                return cluster;
            }));
        }
        try {
            for (Future<?> each : steps) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new DrillException("The measurement failed.", e);
        }
    }

    private String table(List<TickFault> faults) {
        StringBuilder text = new StringBuilder(
                "| fault | | ticks | ran twice | lost | unfinished | late | longest delay | overlaps |\n");
        text.append("|---|---|---|---|---|---|---|---|---|\n");
        for (TickFault fault : faults) {
            for (TickCluster cluster : clusters) {
                List<TickCount.Run> runs = cluster.runs(origin);
                TickCount count = rounds.stream()
                        .filter(round -> round.fault == fault)
                        .map(round -> TickCount.of(runs, round.from, round.until))
                        .reduce(TickCount.NONE, TickCount::plus);
                text.append(String.format(
                        Locale.ROOT,
                        "| %s | %s | %d | %d | %d | %d | %d | %.1f s | %d |\n",
                        cluster.contender == Contender.RECORDS ? fault.word() : "",
                        cluster.contender.title,
                        count.ticks(),
                        count.twice(),
                        count.lost(),
                        count.unfinished(),
                        count.late(),
                        count.longestDelay() / 1e3,
                        count.overlaps()));
            }
        }
        text.append("\nNodes that ended by themselves and were started again:\n");
        clusters.forEach(
                cluster -> text.append("- " + cluster.contender.title + ": " + cluster.endedByThemselves() + "\n"));
        return text.toString();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clusters.forEach(TickCluster::close);
    }
}

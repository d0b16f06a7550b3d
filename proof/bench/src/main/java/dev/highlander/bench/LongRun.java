package dev.highlander.bench;

import static dev.highlander.drills.judge.MachineClock.millis;
import static dev.highlander.drills.judge.MachineClock.nanos;
import static java.util.Comparator.comparingLong;

import dev.highlander.bench.TickCount.Run;
import dev.highlander.bench.TickNode.Contender;
import dev.highlander.drills.DrillException;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.drills.judge.MachineLoad;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.Shutdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Stops the database or kills the node during a long run, and prints what became of the run. Times are in milliseconds. */
final class LongRun {
    private static final long PERIOD = LongRunNode.PERIOD.toMillis();
    private static final long OUTAGE = 60_000;

    /** The age of the run when the fault strikes. */
    private static final long AGE = 5_000;

    private static final long RESTART_DELAY = 5_000;

    /** Longer than the wait of Highlander's first start. */
    private static final long SETTLED = 15_000;

    private enum Fault {
        OUTAGE,
        /** The process does not return, as if its machine had died. */
        KILL,
        /** The process is killed, and restarted on the same machine. */
        RESTART
    }

    private LongRun() {}

    /** Measures all rows at the same time, each with a server of its own. */
    static void run() throws IOException, InterruptedException {
        Path logs = Files.createTempDirectory("highlander-bench-");
        System.err.println("highlander bench: this takes up to 8 minutes; logs in " + logs);
        ExecutorService threads = Executors.newCachedThreadPool();
        try (MachineLoad load = new MachineLoad()) {
            long began = nanos();
            List<Future<String>> rows = new ArrayList<>();
            for (Fault fault : Fault.values()) {
                for (Contender contender : List.of(Contender.RECORDS, Contender.SHEDLOCK)) {
                    rows.add(threads.submit(() -> measure(fault, contender, logs.resolve(fault + "-" + contender))));
                }
            }
            System.out.println(
                    "| fault | | run finished | overlap | from the fault to the next run | next run late by |");
            System.out.println("|---|---|---|---|---|---|");
            for (Future<String> row : rows) {
                System.out.println(row.get());
            }
            System.out.println("\n" + load.between(began, nanos()));
        } catch (ExecutionException e) {
            throw new DrillException("The measurement failed.", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static String measure(Fault fault, Contender contender, Path logs)
            throws IOException, InterruptedException {
        long origin = System.currentTimeMillis() - nanos() / 1_000_000;
        try (PostgresServer server = PostgresServer.start(18);
                TickCluster cluster = new TickCluster(contender, LongRunNode.class, server, logs)) {
            cluster.awaitNodes();
            long tick = ((System.currentTimeMillis() + SETTLED) / PERIOD + 1) * PERIOD;
            long since = tick - TickCount.TOLERANCE;
            cluster.keepUp(millis(since - origin));
            NodeProcess running = cluster.awaitRun(millis(since - origin));
            cluster.keepUp(nanos() + millis(AGE));
            long struck = System.currentTimeMillis();
            switch (fault) {
                case OUTAGE -> {
                    server.stop(Shutdown.IMMEDIATE);
                    MachineClock.until(nanos() + millis(OUTAGE));
                    server.startAgain();
                }
                case KILL -> cluster.killForGood(running);
                case RESTART -> {
                    running.signal("KILL");
                    MachineClock.until(nanos() + millis(RESTART_DELAY)); // the cluster then replaces it
                }
            }
            // A second run may overlap the first, so watch the first one to its end in any case.
            cluster.keepUp(millis(tick + PERIOD - origin));
            List<Run> runs;
            do {
                cluster.keepUp(nanos() + millis(1_000));
                runs = cluster.runs(origin).stream()
                        .filter(run -> run.began() >= since)
                        .sorted(comparingLong(Run::began))
                        .toList();
            } while (runs.size() < 2 && System.currentTimeMillis() < tick + 3 * PERIOD);
            return "| " + fault.name().toLowerCase(Locale.ROOT) + " | " + contender.title + " | "
                    + String.join(" | ", cells(runs, struck, tick + PERIOD)) + " |";
        }
    }

    /** The results of a row. {@code runs} are the run that was struck and all later ones, in order. */
    static List<String> cells(List<Run> runs, long struck, long nextTick) {
        Run first = runs.get(0);
        String finished = first.finished() ? "yes" : "no";
        if (runs.size() == 1) {
            return List.of(finished, "none", "no next run", "–");
        }
        Run next = runs.get(1);
        long overlap = Math.min(first.lastStep(), next.lastStep()) - next.began();
        return List.of(
                finished,
                overlap < 0 ? "none" : seconds(overlap),
                seconds(next.began() - struck),
                seconds(next.began() - nextTick));
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
    }
}

package dev.highlander.bench;

import dev.highlander.drills.DrillException;
import dev.highlander.internal.job.record.JobRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.FileHandler;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;

/** Counts what jobs ask of a server in three minutes: an idle one, one with bursts of runs, and one with an open page. */
final class Costs {

    /** A multiple of the periods of all heartbeats and polls. */
    private static final int WINDOW_SECONDS = 60;

    /** The time for the effects of one phase to end before the next is counted. */
    private static final int PAUSE_SECONDS = 20;

    private static final Row ON_POSTGRES = highlander("Postgres", () -> CostServer.postgres(""), 3);

    private static final List<Row> ROWS = List.of(
            ON_POSTGRES,
            new Row("ShedLock", () -> CostServer.postgres(""), 3, CostNode::startShedLock, 6),
            new Row("db-scheduler", () -> CostServer.postgres(""), 3, CostNode::startDbScheduler, 6),
            highlander("SQL tables", () -> CostServer.postgres("tables:"), 3),
            highlander("Kubernetes", CostServer::kubernetes, 3),
            highlander("Redis", CostServer::redis, 3),
            highlander("MongoDB", CostServer::mongoDb, 3),
            highlander("MongoDB, ten nodes", CostServer::mongoDb, 10));

    /** Each job first runs {@code warmUps} times, which fills its history and lets the driver prepare its statements. */
    record Row(String title, Supplier<Optional<CostServer>> server, int nodes, Consumer<CostNode> start, int warmUps) {}

    /** The sum of all nodes. All but {@code roundTrips} are bytes. */
    private record Count(double roundTrips, double sent, double received, double written) {

        Count minus(Count other) {
            return new Count(
                    roundTrips - other.roundTrips,
                    sent - other.sent,
                    received - other.received,
                    written - other.written);
        }
    }

    private final Row row;
    private final CostServer server;
    private final CostPlan plan = new CostPlan();
    private final List<CostNode> nodes = new ArrayList<>();

    private Costs(Row row, CostServer server) {
        this.row = row;
        this.server = server;
    }

    private static Row highlander(String service, Supplier<Optional<CostServer>> server, int nodes) {
        return new Row("**Highlander** on " + service, server, nodes, CostNode::startHighlander, JobRecord.MAX_ENTRIES);
    }

    /** With {@code words}, only the rows whose title contains one of them. */
    static List<Row> named(List<String> words) {
        return ROWS.stream()
                .filter(row -> words.isEmpty() || words.stream().anyMatch(row.title::contains))
                .toList();
    }

    /** Measures all rows at the same time, because counts hardly depend on the load. */
    static void run(List<Row> rows) throws IOException, InterruptedException {
        System.err.println("highlander bench: counting for about five minutes; the nodes log to " + logToFile());
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<String>> lines = threads.invokeAll(
                rows.stream().<Callable<String>>map(row -> () -> measure(row)).toList());
        threads.shutdown();
        System.out.println("\n| | idle: round trips a second | idle: download in a week | a run: round trips | in a row"
                + " | a run: bytes | writes with an open page |\n|---|---|---|---|---|---|---|");
        List<Throwable> failures = new ArrayList<>();
        for (Future<String> line : lines) {
            try {
                System.out.print(line.get());
            } catch (ExecutionException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw new DrillException("Rows are missing: "
                    + failures.stream().map(Throwable::getMessage).toList());
        }
    }

    private static Path logToFile() throws IOException {
        Path log = Files.createTempFile("highlander-bench-", ".log");
        FileHandler file = new FileHandler(log.toString());
        file.setFormatter(new SimpleFormatter());
        LogManager.getLogManager().reset();
        Logger.getLogger("").addHandler(file);
        return log;
    }

    private static String measure(Row row) throws InterruptedException {
        Optional<CostServer> installed = row.server.get();
        if (installed.isEmpty()) {
            return "";
        }
        try (CostServer server = installed.get()) {
            Costs costs = new Costs(row, server);
            try {
                costs.warmUp();
                return costs.line();
            } finally {
                costs.nodes.forEach(CostNode::close);
            }
        }
    }

    private void warmUp() throws InterruptedException {
        Stream.generate(() -> new CostNode(server, plan)).limit(row.nodes).forEach(nodes::add);
        nodes.forEach(row.start);
        for (int seconds = 0; !plan.hasRunEachJob(row.warmUps); seconds++) {
            if (seconds > 5 * WINDOW_SECONDS) {
                throw new DrillException("The jobs of " + row.title + " do not run.");
            }
            Thread.sleep(1000);
        }
    }

    private String line() throws InterruptedException {
        Instant idleFrom = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(PAUSE_SECONDS);
        Instant busyFrom = idleFrom.plusSeconds(WINDOW_SECONDS);
        List<Instant> bursts = Stream.of(3, 22, 41).map(busyFrom::plusSeconds).toList();
        plan.planBursts(bursts);

        Count idle = window(idleFrom, () -> {});
        Count ofRuns = window(busyFrom, () -> {}).minus(idle);
        int runs = plan.runsOfBursts().size();
        if (runs != bursts.size() * CostPlan.JOBS.size()) {
            throw new DrillException(row.title + " has begun " + runs + " runs in " + bursts.size()
                    + " bursts. Try a less busy machine.");
        }
        double inARow = nodes.stream()
                .flatMap(node -> bursts.stream().map(node::roundTripsInARow))
                .reduce(0L, Long::sum);
        List<String> cells = List.of(
                row.title,
                format("%.1f", idle.roundTrips / WINDOW_SECONDS),
                format(
                        "%.1f GB",
                        idle.received / WINDOW_SECONDS * Duration.ofDays(7).toSeconds() / 1e9),
                format("%.1f", ofRuns.roundTrips / runs),
                row.equals(ON_POSTGRES) ? format("%.1f", inARow / runs) : "–", // the others use several connections
                format("%.1f kB", (ofRuns.sent + ofRuns.received) / runs / 1e3),
                idle.written > 0 ? format("%.1f times idle", withOpenPage().written / idle.written) : "–");
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private Count withOpenPage() throws InterruptedException {
        return window(Instant.now().plusSeconds(PAUSE_SECONDS), nodes.get(0)::viewPage);
    }

    private Count window(Instant from, Runnable eachSecond) throws InterruptedException {
        Count before = countAt(from, eachSecond);
        return countAt(from.plusSeconds(WINDOW_SECONDS), eachSecond).minus(before);
    }

    private Count countAt(Instant time, Runnable eachSecond) throws InterruptedException {
        while (Instant.now().isBefore(time)) {
            eachSecond.run();
            Thread.sleep(Math.max(
                    1, Math.min(1000, Duration.between(Instant.now(), time).toMillis())));
        }
        return new Count(
                nodes.stream()
                        .mapToDouble(node -> (double) node.wire.roundTrips())
                        .sum(),
                nodes.stream()
                        .mapToDouble(node -> (double) node.wire.bytesToServer())
                        .sum(),
                nodes.stream()
                        .mapToDouble(node -> (double) node.wire.bytesFromServer())
                        .sum(),
                (double) server.written().getAsLong());
    }

    private static String format(String pattern, double value) {
        return String.format(Locale.ROOT, pattern, value);
    }
}

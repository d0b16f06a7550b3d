package dev.highlander.drills;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.SweepSetUp.Service;
import dev.highlander.drills.Trial.Outcome;
import dev.highlander.drills.Trial.Plan;
import dev.highlander.drills.Trial.Result;
import dev.highlander.drills.Trial.Scene;
import dev.highlander.drills.judge.Figures;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.MySqlServer.Make;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Cuts a node's connection before and after each message of a claim, a handover and a request. */
@Tag("drills")
class SweepIT {
    private static final int SIDE_BY_SIDE = Integer.getInteger("drills.trials", 24);
    private static final Pattern CHOSEN = Pattern.compile(System.getProperty("drills.cuts", ""));
    private static final int ATTEMPTS = 4;
    /** A recovery takes several round trips, and the bounds have a second for all of them. */
    private static final long STALL = MachineClock.millis(100);

    private static final Logger NODES = Logger.getLogger("dev.highlander");

    private final ExecutorService threads = Executors.newFixedThreadPool(SIDE_BY_SIDE);
    private final BlockingQueue<String> databases = new LinkedBlockingQueue<>();
    private final AtomicInteger numbers = new AtomicInteger();

    @AfterEach
    void end() {
        threads.shutdownNow();
        NODES.setLevel(null);
    }

    @ParameterizedTest
    @EnumSource
    void one_copy_of_each_key_runs_in_time_and_no_session_waits(Service service) throws Exception {
        String name = service.name().toLowerCase(Locale.ROOT);
        assumeTrue(System.getProperty("drills.service", name).equals(name), "-Ddrills.service names another");
        assumeTrue(service != Service.TABLES_IN_MARIADB || Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        NODES.setLevel(Level.OFF);
        Path logs = Drills.logs("sweep-" + name);

        Map<Plan, Result> results = new LinkedHashMap<>();
        try (SweepSetUp setUp = new SweepSetUp(service, 50 + 6 * SIDE_BY_SIDE);
                Pace pace = new Pace(setUp)) {
            List<Plan> open = plans(setUp);
            // A failure on a calm machine is never tried again.
            for (int attempt = 1; attempt <= ATTEMPTS && !open.isEmpty(); attempt++) {
                System.out.println(name + ", attempt " + attempt + ": " + open.size() + " cuts, logs in " + logs);
                run(setUp, pace, open, logs).forEach((plan, result) -> results.merge(plan, result, SweepIT::latestHit));
                open = with(results, Outcome.MISSED, Outcome.DISTURBED);
            }
        }

        System.out.println(report(name, results));
        assertThat(with(results, Outcome.DISTURBED, Outcome.LATE, Outcome.STUCK, Outcome.TWO_COPIES))
                .isEmpty();
        assertThat(with(results, Outcome.MISSED)).hasSizeLessThanOrEqualTo(results.size() / 10);
        assertThat(results).isNotEmpty();
    }

    private static Result latestHit(Result earlier, Result later) {
        return later.outcome() == Outcome.MISSED ? earlier : later;
    }

    private List<Plan> plans(SweepSetUp setUp) throws Exception {
        List<Future<List<Plan>>> rehearsals = new ArrayList<>();
        for (Scene scene : Scene.values()) {
            rehearsals.add(threads.submit(() -> new Trial(setUp, newDatabase(setUp), scene).rehearse()));
        }
        // The three requests share most of their messages. Those are cut in the first scene that has them.
        Map<List<Object>, Plan> distinct = new LinkedHashMap<>();
        for (Future<List<Plan>> each : rehearsals) {
            assertThat(each.get()).as("the cuts of a scene").isNotEmpty();
            for (Plan plan : each.get()) {
                distinct.putIfAbsent(
                        List.of(plan.scene().isRequest() ? "request" : plan.scene(), plan.victim(), plan.cut()), plan);
            }
        }
        List<Plan> plans = new ArrayList<>(distinct.values());
        plans.removeIf(plan -> !CHOSEN.matcher(plan.toString()).find());
        Collections.shuffle(plans, new Random(0)); // trials of one scene would all need the processor at once
        return plans;
    }

    private Map<Plan, Result> run(SweepSetUp setUp, Pace pace, List<Plan> plans, Path logs) throws Exception {
        Map<Plan, Future<Result>> trials = new LinkedHashMap<>();
        for (Plan plan : plans) {
            trials.put(plan, threads.submit(() -> run(setUp, pace, plan, logs)));
        }
        Map<Plan, Result> results = new LinkedHashMap<>();
        for (Plan plan : plans) {
            results.put(plan, trials.get(plan).get());
        }
        return results;
    }

    private Result run(SweepSetUp setUp, Pace pace, Plan plan, Path logs) throws Exception {
        pace.awaitTurn();
        long began = MachineClock.nanos();
        String free = databases.poll();
        String database = free == null ? newDatabase(setUp) : free;
        Trial trial = new Trial(setUp, database, plan.scene());
        Result result = trial.run(plan.victim(), plan.cut());
        if (result.outcome() == Outcome.RIGHT || result.outcome() == Outcome.MISSED) {
            databases.add(database);
            return result;
        }
        long delay = pace.longestDelaySince(began);
        if (result.outcome() != Outcome.TWO_COPIES && delay > STALL) {
            result = new Result(Outcome.DISTURBED, 0, 0, result.remark());
        }
        Path log = Files.write(logs.resolve(numbers.incrementAndGet() + ".log"), trial.log());
        System.out.println(result.outcome() + " " + log.getFileName() + ": " + plan + ": " + result.remark()
                + "; the machine stalled for " + Figures.millis(delay) + " ms");
        return result;
    }

    private String newDatabase(SweepSetUp setUp) throws Exception {
        String name = "sweep_" + numbers.incrementAndGet();
        setUp.execute("create database " + name);
        return name;
    }

    private static List<Plan> with(Map<Plan, Result> results, Outcome... outcomes) {
        return results.keySet().stream()
                .filter(plan -> List.of(outcomes).contains(results.get(plan).outcome()))
                .toList();
    }

    private static String report(String name, Map<Plan, Result> results) {
        StringBuilder report = new StringBuilder();
        with(results, Outcome.MISSED).forEach(plan -> report.append("MISSED: " + plan + "\n"));
        report.append(
                "\n| " + name + " | cuts | longest time until all keys ran, ms | bound, ms |\n|---|---|---|---|\n");
        results.keySet().stream()
                .collect(Collectors.groupingBy(
                        Plan::scene, TreeMap::new, Collectors.mapping(results::get, Collectors.toList())))
                .forEach((scene, all) -> report.append(String.format(
                        "| %s | %s | %s | %s |%n",
                        scene,
                        all.stream()
                                .collect(Collectors.groupingBy(Result::outcome, TreeMap::new, Collectors.counting())),
                        Figures.millis(all.stream().mapToLong(Result::took).reduce(0, Math::max)),
                        Figures.millis(all.stream().mapToLong(Result::bound).reduce(0, Math::max)))));
        return report.toString();
    }
}

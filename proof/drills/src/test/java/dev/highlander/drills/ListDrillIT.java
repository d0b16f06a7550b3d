package dev.highlander.drills;

import static dev.highlander.drills.ListDrillNode.KEY;
import static dev.highlander.drills.ListDrillNode.PERIOD_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.LocksUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two instances run a job for each of 300 rows, which are edited and removed through deployments, kills and an outage. */
@Tag("drills")
class ListDrillIT {
    private static final int ROWS = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final int[] versions = new int[ROWS];
    /** The stored outcome of each tick of each row. They are collected during the drill, because a history has only twenty entries. */
    private final Map<String, NavigableMap<Long, Outcome>> accounts = new HashMap<>();

    private Random random;
    private Path logs;
    /** All nodes append to this one file, so its order is that of the events. */
    private Path runs;

    private String url;
    private int started;

    @AfterEach
    void killAll() {
        nodes.forEach(NodeProcess::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "mariadb", "redis"})
    void no_tick_begins_twice_or_is_lost_in_silence(String service) throws Exception {
        assumeTrue(System.getProperty("drills.service", service).contains(service), "-Ddrills.service names another");
        long seed = Drills.seed();
        random = new Random(seed);
        logs = Drills.logs("lists-" + service);
        runs = Files.writeString(logs.resolve("runs.log"), "");
        System.out.println("Lists on " + service + ": seed " + seed + ", logs in " + logs);
        try (LocalServer server = start(service)) {
            url = server.url(server.port());
            writeTable(0);
            startNode();
            startNode();
            awaitRuns(ROWS + ROWS / 3);
            for (String signal : List.of("TERM", "KILL", "TERM", "KILL")) {
                end(holder(), signal);
                startNode();
                awaitRuns(ROWS / 2);
            }
            collectHistories();
            server.crash();
            MachineClock.until(MachineClock.nanos() + MachineClock.millis(PERIOD_MILLIS));
            server.startAgain();
            awaitRuns(ROWS / 2);

            writeTable(0);
            int before = lines().size();
            await(
                    "each row has run again",
                    () -> lines().stream()
                                    .skip(before)
                                    .filter(line -> line.startsWith("END"))
                                    .map(line -> line.split(" ", -1)[1])
                                    .distinct()
                                    .count()
                            == ROWS);
            for (NodeProcess node : List.copyOf(nodes)) {
                end(node, "TERM");
            }
            assertThat(collectHistories()).isTrue();
        }
        judge(service);
    }

    private static LocalServer start(String service) {
        return switch (service) {
            case "postgres" -> PostgresServer.start(18);
            case "mariadb" -> {
                assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
                yield MySqlServer.start(Make.MARIADB);
            }
            default -> {
                assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
                yield RedisServer.start("appendonly yes", "appendfsync always");
            }
        };
    }

    private void startNode() {
        String name = "node-" + ++started;
        List<String> arguments = List.of(url, name, logs.resolve("table").toString(), runs.toString());
        nodes.add(NodeProcess.start(name, runs, JavaCommand.of(ListDrillNode.class, arguments)));
    }

    private NodeProcess holder() throws InterruptedException {
        String name = JobStatus.allOf(url).stream()
                .filter(job -> job.name().equals(KEY))
                .map(job -> job.history().getFirst().node())
                .findAny()
                .orElseThrow();
        return nodes.stream().filter(node -> node.name().equals(name)).findAny().orElseThrow();
    }

    private void end(NodeProcess node, String signal) throws InterruptedException {
        node.signal(signal);
        assertThat(node.awaitEnd(TIMEOUT)).isTrue();
        nodes.remove(node);
    }

    /** Gives {@code edits} rows a new schedule, and leaves about as many out until the next call. */
    private void writeTable(int edits) throws IOException {
        random.ints(edits, 0, ROWS).forEach(row -> versions[row]++);
        Path next = Files.writeString(
                logs.resolve("next"),
                IntStream.range(0, ROWS)
                        .filter(row -> random.nextInt(ROWS) >= edits)
                        .mapToObj(row -> "t" + row + " " + versions[row] + "\n")
                        .collect(Collectors.joining()));
        Files.move(next, logs.resolve("table"), StandardCopyOption.ATOMIC_MOVE);
    }

    private List<String> lines() throws IOException {
        String text = Files.readString(runs);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    /** Edits the table until {@code count} more runs have begun, so the next fault meets open runs and a queue. */
    private void awaitRuns(int count) throws Exception {
        collectHistories();
        int before = lines().size();
        await(count + " runs begin", () -> {
            writeTable(10);
            return lines().size() >= before + 2 * count;
        });
    }

    private void await(String what, Callable<Boolean> isSo) throws Exception {
        long deadline = MachineClock.nanos() + TIMEOUT.toNanos();
        while (!isSo.call()) {
            assertThat(MachineClock.nanos()).as("the wait until " + what).isLessThan(deadline);
            assertThat(nodes).allMatch(NodeProcess::isAlive);
            MachineClock.until(MachineClock.nanos() + MachineClock.millis(200));
        }
    }

    private boolean collectHistories() throws InterruptedException {
        try {
            for (JobStatus job : JobStatus.allOf(url)) {
                for (RunRecord entry : job.history()) {
                    for (long tick = entry.tick().toEpochMilli();
                            tick <= entry.lastTick().toEpochMilli();
                            tick += PERIOD_MILLIS) {
                        accounts.computeIfAbsent(job.name(), any -> new TreeMap<>())
                                .put(tick, entry.outcome());
                    }
                }
            }
            accounts.remove(KEY);
            return true;
        } catch (LocksUnavailableException e) { // the first node may not have prepared the server yet
            return false;
        }
    }

    private void judge(String service) throws IOException {
        List<String> wrong = new ArrayList<>();
        Set<String> begun = new HashSet<>();
        Map<String, String> latestRun = new HashMap<>();
        for (String line : lines()) {
            String[] words = line.split(" ", -1);
            String run = words[1] + " " + words[2];
            Outcome outcome = accounts.getOrDefault(words[1], new TreeMap<>()).get(Long.parseLong(words[2]));
            if (words[0].equals("BEGIN")) {
                latestRun.put(words[1], run);
                if (!begun.add(run)) {
                    wrong.add(run + " has begun twice");
                }
                if (outcome == null || outcome == Outcome.MISSED || outcome == Outcome.SKIPPED) {
                    wrong.add(run + " has begun, but its history says " + outcome);
                }
            } else if (!run.equals(latestRun.get(words[1]))) {
                wrong.add(run + " overlaps with " + latestRun.get(words[1]));
            }
        }
        Map<Outcome, Long> outcomes = new TreeMap<>();
        accounts.forEach((row, ticks) -> {
            for (long tick = ticks.firstKey(); tick <= ticks.lastKey(); tick += PERIOD_MILLIS) {
                Outcome outcome = ticks.get(tick);
                if (outcome == null || (outcome == Outcome.SUCCEEDED && !begun.contains(row + " " + tick))) {
                    wrong.add(row + " " + tick + " has not run, but its history says " + outcome);
                } else {
                    outcomes.merge(outcome, 1L, Long::sum);
                }
            }
        });
        System.out.println("Lists on " + service + ": " + IntStream.of(versions).sum() + " edits, " + begun.size()
                + " runs, records " + outcomes + ", " + wrong.size() + " violations");
        assertThat(wrong).isEmpty();
        assertThat(accounts).hasSize(ROWS);
        assertThat(outcomes.getOrDefault(Outcome.LOST, 0L))
                .as("four lost runs for each kill, and for the outage")
                .isLessThanOrEqualTo(12);
    }
}

package dev.highlander.bench;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** The ticks that all jobs of one measurement share, and their runs. Until the bursts are planned, a tick is due each second. */
final class CostPlan {

    static final List<String> JOBS =
            IntStream.range(0, 10).mapToObj(job -> "send-report-" + job).toList();

    /** The runs of a burst last so long that all begin before the first one ends. */
    private static final long WORK_MILLIS = 1000;

    record Run(String node, String job, Instant tick, Instant began) {}

    private final Queue<Run> runs = new ConcurrentLinkedQueue<>();
    private volatile List<Instant> bursts = List.of();

    void planBursts(List<Instant> ticks) {
        bursts = ticks;
    }

    Instant tickAfter(Instant time) {
        return bursts.isEmpty()
                ? time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1)
                : bursts.stream().filter(time::isBefore).findFirst().orElse(time.plus(Duration.ofDays(1)));
    }

    /** The task of all systems. */
    void run(String node, String job, Instant tick) {
        runs.add(new Run(node, job, tick, Instant.now()));
        try {
            Thread.sleep(bursts.contains(tick) ? WORK_MILLIS : 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    boolean hasRunEachJob(int times) {
        return JOBS.stream()
                .allMatch(
                        job -> runs.stream().filter(run -> run.job.equals(job)).count() >= times);
    }

    List<Run> runsOfBursts() {
        return runs.stream().filter(run -> bursts.contains(run.tick)).toList();
    }
}

package dev.highlander.bench;

import static dev.highlander.bench.Timetable.JOBS;
import static dev.highlander.bench.Timetable.PERIOD;
import static java.util.Comparator.comparingLong;

import dev.highlander.drills.judge.Line;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts what became of ticks, from the lines that the task wrote. Times are in milliseconds since the epoch.
 *
 * @param ticks how many ticks were due
 * @param twice ticks that began more than once
 * @param lost ticks that never began
 * @param unfinished ticks that began, but had no run that reached its last step
 * @param late ticks that began more than {@link #TOLERANCE} after their time
 * @param longestDelay the longest time from a tick to its first run
 * @param overlaps runs that began between two steps of an earlier run of their job
 */
record TickCount(int ticks, int twice, int lost, int unfinished, int late, long longestDelay, int overlaps) {
    static final TickCount NONE = new TickCount(0, 0, 0, 0, 0, 0, 0);

    /** A run is on time if it begins so long before or after a tick, or less. */
    static final long TOLERANCE = 2_000;

    /**
     * One run of a job.
     *
     * @param tick the latest tick by the clock of the run's node. ShedLock does not tell a task its tick, so no library is asked
     * @param began by the true clock
     * @param lastStep by the true clock
     */
    record Run(int job, long tick, long began, long lastStep, boolean finished) {}

    /** The number in each line of a run. {@code ownClock} is the time of its beginning, by the clock of its node. */
    static long token(int job, long ownClock) {
        return ownClock * JOBS + job;
    }

    /** Reads the runs in the log of one node. {@code origin} is the true time at which the clock of the lines showed zero. */
    static List<Run> runs(List<Line> log, long origin) {
        Map<Long, Run> runs = new HashMap<>();
        for (Line line : log) {
            if (line.kind() != Line.Kind.READY) {
                int job = (int) (line.token() % JOBS);
                long tick = Timetable.latestTick(job, line.token() / JOBS + TOLERANCE);
                long at = origin + line.at() / 1_000_000;
                Run soFar = runs.get(line.token());
                runs.put(
                        line.token(),
                        new Run(job, tick, soFar == null ? at : soFar.began, at, line.kind() == Line.Kind.STOP));
            }
        }
        return List.copyOf(runs.values());
    }

    /** Counts the ticks of all jobs that were due at or after {@code from}, and before {@code until}. */
    static TickCount of(Collection<Run> runs, long from, long until) {
        TickCount sum = NONE;
        for (int job = 0; job < JOBS; job++) {
            List<Run> ofJob = new ArrayList<>();
            for (Run run : runs) {
                if (run.job == job) {
                    ofJob.add(run);
                }
            }
            ofJob.sort(comparingLong(Run::began));
            for (long tick = Timetable.latestTick(job, until - 1); tick >= from; tick -= PERIOD) {
                sum = sum.plus(ofTick(ofJob, tick));
            }
        }
        return sum;
    }

    private static TickCount ofTick(List<Run> ofJob, long tick) {
        List<Run> runs = ofJob.stream().filter(run -> run.tick == tick).toList();
        if (runs.isEmpty()) {
            return new TickCount(1, 0, 1, 0, 0, 0, 0);
        }
        long delay = Math.max(0, runs.get(0).began - tick);
        long overlaps = runs.stream()
                .filter(run ->
                        ofJob.subList(0, ofJob.indexOf(run)).stream().anyMatch(earlier -> earlier.lastStep > run.began))
                .count();
        return new TickCount(
                1,
                runs.size() > 1 ? 1 : 0,
                0,
                runs.stream().anyMatch(Run::finished) ? 0 : 1,
                delay > TOLERANCE ? 1 : 0,
                delay,
                (int) overlaps);
    }

    TickCount plus(TickCount other) {
        return new TickCount(
                ticks + other.ticks,
                twice + other.twice,
                lost + other.lost,
                unfinished + other.unfinished,
                late + other.late,
                Math.max(longestDelay, other.longestDelay),
                overlaps + other.overlaps);
    }
}

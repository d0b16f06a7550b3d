package dev.highlander.drills;

import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A job of {@link JobDrill}.
 *
 * @param period the milliseconds between two ticks, or the length of a delay
 */
record DrilledJob(String key, String name, Kind kind, long period, Habit habit, boolean catchesUp) {
    static final long TIME_LIMIT = 800;

    static final List<DrilledJob> ALL = List.of(
            new DrilledJob("a", "a-cron", Kind.CRON, 60_000, Habit.SLOW, false),
            new DrilledJob("b", "b-cron", Kind.CRON, 60_000, Habit.FAILS, true),
            new DrilledJob("c", "c-calendar", Kind.CALENDAR, 5000, Habit.QUICK, false),
            new DrilledJob("d", "d-calendar", Kind.CALENDAR, 7000, Habit.SLOW, true),
            new DrilledJob("e", "e-calendar", Kind.CALENDAR, 9000, Habit.HANGS, false),
            new DrilledJob("f", "f-rate", Kind.RATE, 6000, Habit.QUICK, false),
            new DrilledJob("g", "g-rate", Kind.RATE, 11_000, Habit.FAILS, true),
            new DrilledJob("h", "h-delay", Kind.DELAY, 5000, Habit.SLOW, false),
            new DrilledJob("i", "i-delay", Kind.DELAY, 8000, Habit.HANGS, false),
            new DrilledJob("x", "x-calendar", Kind.CALENDAR, 3000, Habit.OVERRUNS, false),
            new DrilledJob("x", "x-rare", Kind.CALENDAR, 17_000, Habit.FAILS, true),
            new DrilledJob("x", "x-rate", Kind.RATE, 8000, Habit.SLOW, false),
            new DrilledJob("x", "x-delay", Kind.DELAY, 6000, Habit.QUICK, false),
            new DrilledJob("y", "y-calendar", Kind.CALENDAR, 11_000, Habit.FAILS, false),
            new DrilledJob("y", "y-rare", Kind.CALENDAR, 23_000, Habit.SLOW, true),
            new DrilledJob("y", "y-rate", Kind.RATE, 13_000, Habit.HANGS, false),
            new DrilledJob("y", "y-delay", Kind.DELAY, 10_000, Habit.FAILS, false),
            new DrilledJob("z", "z-calendar", Kind.CALENDAR, 13_000, Habit.QUICK, false),
            new DrilledJob("z", "z-rate", Kind.RATE, 3000, Habit.OVERRUNS, true),
            new DrilledJob("z", "z-delay", Kind.DELAY, 15_000, Habit.QUICK, true));

    enum Kind {
        CRON,
        CALENDAR,
        RATE,
        DELAY
    }

    /** The first try of about every third tick misbehaves. */
    enum Habit {
        QUICK,
        SLOW,
        /** Throws, and has retries. */
        FAILS,
        /** Runs past its time limit, ignores the interrupt for a while, and has retries. */
        HANGS,
        /** Runs past its next tick. */
        OVERRUNS
    }

    static List<String> keys() {
        return ALL.stream().map(DrilledJob::key).distinct().toList();
    }

    int retries() {
        return habit == Habit.FAILS || habit == Habit.HANGS ? 2 : 0;
    }

    boolean misbehaves(long tick, int attempt) {
        return attempt == 1 && tick / period % 3 == 0;
    }

    /** The milliseconds that a run takes. */
    long length(long tick, int attempt) {
        return switch (habit) {
            case QUICK, FAILS -> 300;
            case SLOW -> 1000;
            case HANGS -> misbehaves(tick, attempt) ? TIME_LIMIT + 700 : 300;
            case OVERRUNS -> misbehaves(tick, attempt) ? period + 300 : 300;
        };
    }

    JobSpec spec(JobTask task) {
        JobSpec spec = JobSpec.of(name, schedule(), task).retries(retries(), Duration.ofMillis(200));
        spec = habit == Habit.HANGS ? spec.timeLimit(Duration.ofMillis(TIME_LIMIT)) : spec;
        return catchesUp ? spec.catchUp(Duration.ofHours(1)) : spec;
    }

    private Schedule schedule() {
        return switch (kind) {
            case CRON -> Schedule.cron("* * * * *");
            case CALENDAR ->
                Schedule.calendar(
                        "every " + period + " ms",
                        after -> Optional.of(Instant.ofEpochMilli((after.toEpochMilli() / period + 1) * period)));
            case RATE -> Schedule.fixedRate(Duration.ofMillis(period));
            case DELAY -> Schedule.fixedDelay(Duration.ofMillis(period));
        };
    }
}

package dev.highlander.bench;

/** The jobs whose ticks are counted. All have one period, and their ticks are spread evenly over it. Times are in milliseconds. */
final class Timetable {
    static final int JOBS = 15;

    /** Longer than any takeover, like the period of a real job. It divides a minute, so that cron can express it. */
    static final long PERIOD = 30_000;

    /** The time from a tick of one job to the tick of the next job. */
    static final long SPACING = PERIOD / JOBS;

    /** The length of a run. */
    static final long WORK = 1_000;

    /** Highlander and db-scheduler give up a node that is silent for so long. A busy machine can keep this lease. */
    static final long LEASE = 8_000;

    private Timetable() {}

    static String name(int job) {
        return "job-" + job;
    }

    /** The schedule in the syntax of Spring, which db-scheduler reads too. */
    static String cron(int job) {
        return job * SPACING / 1000 + "/" + PERIOD / 1000 + " * * * * *";
    }

    /** The latest tick of {@code job} at or before {@code time}. */
    static long latestTick(int job, long time) {
        return time - Math.floorMod(time - job * SPACING, PERIOD);
    }
}

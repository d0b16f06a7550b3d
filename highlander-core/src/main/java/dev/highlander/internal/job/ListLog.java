package dev.highlander.internal.job;

import dev.highlander.internal.job.record.ListMark.Counts;
import dev.highlander.internal.job.record.ListMark.Refusal;
import dev.highlander.job.RunRecord;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;

/**
 * Sums up the log lines of listed jobs at most once a minute, because one takeover or outage concerns thousands of them. A run that fails,
 * times out or is lost keeps its own line. Used on the agenda of the jobs.
 */
final class ListLog {
    private static final long QUIET_NANOS = 60_000_000_000L;

    private enum Topic {
        LATE(Level.INFO, "Ticks that were left by an earlier holder and have begun late"),
        SKIPPED(Level.WARNING, "Skipped ticks"),
        MISSED(Level.WARNING, "Missed ticks"),
        UNKNOWN(Level.WARNING, "Ticks that do not run, because another node may already have run them"),
        WARNING(Level.WARNING, "Warnings");

        private final Level level;
        private final String title;

        Topic(Level level, String title) {
            this.level = level;
            this.title = title;
        }
    }

    private record Tally(long count, String example) {}

    private final String reader;
    private final Time time;
    private final Map<Topic, Tally> tallies = new EnumMap<>(Topic.class);
    private long quietUntil = Long.MIN_VALUE;
    private int loggedRows = -1;
    private Refusal loggedRefusal = Refusal.NONE;
    private int loggedFailing;

    ListLog(String reader, Time time) {
        this.reader = reader;
        this.time = time;
    }

    void read(int rows, Refusal refusal) {
        if (rows != loggedRows) {
            boolean isEmptied = rows == 0 && loggedRows > 0;
            JobLog.log(
                    isEmptied ? Level.WARNING : Level.INFO,
                    reader,
                    "lists " + rows + (rows == 1 ? " job" : " jobs")
                            + (loggedRows < 0 ? "." : ", instead of " + loggedRows + "."));
        }
        if (!refusal.equals(loggedRefusal)) {
            refusal.sentence().ifPresent(why -> JobLog.warn(reader, "has a problem. " + why));
        }
        loggedRows = rows;
        loggedRefusal = refusal;
    }

    void beginsLate(String job, RunRecord run) {
        add(Topic.LATE, 1, job + " for " + run.tick() + ".");
    }

    /** Returns whether a summary covers {@code entry}, so that it needs no line of its own. */
    boolean summarizes(String job, RunRecord entry) {
        Topic topic = switch (entry.outcome()) {
            case SKIPPED -> Topic.SKIPPED;
            case MISSED -> Topic.MISSED;
            case UNKNOWN -> Topic.UNKNOWN;
            case RUNNING, SUCCEEDED, FAILED, TIMED_OUT, LOST -> null;
        };
        if (topic == null || entry.byHand()) {
            return false;
        }
        add(topic, entry.ticks(), job + " for " + entry.lastTick() + ", because " + entry.detail() + ".");
        return true;
    }

    /** {@code text} follows the name of the job. */
    void warn(String job, String text) {
        add(Topic.WARNING, 1, job + " " + text);
    }

    private void add(Topic topic, long count, String example) {
        tallies.merge(
                topic, new Tally(count, example), (first, next) -> new Tally(first.count + next.count, first.example));
    }

    void counted(Counts counts) {
        if (time.nanos() < quietUntil || (tallies.isEmpty() && counts.failing() == loggedFailing)) {
            return;
        }
        quietUntil = Time.plus(time.nanos(), QUIET_NANOS);
        flush();
        if (counts.failing() > 0 && counts.failing() != loggedFailing) {
            JobLog.warn(
                    reader,
                    "lists " + counts.listed() + " jobs, with " + counts.failing() + " failing, such as: "
                            + String.join(", ", counts.failingNames()) + ". Their histories say why.");
        } else if (counts.failing() != loggedFailing) {
            JobLog.log(Level.INFO, reader, "lists no failing job any more.");
        }
        loggedFailing = counts.failing();
    }

    void flush() {
        tallies.forEach((topic, tally) -> JobLog.log(
                topic.level,
                reader,
                "sums up its listed jobs. " + topic.title + ": " + tally.count + ". The first: " + tally.example));
        tallies.clear();
    }
}

package dev.highlander.internal.job.record;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes the entries of a job's history. Times are those of {@link JobRecord}. */
public final class Entries {
    /** Begins the detail of an open run that has a long time limit. The words are part of the format. */
    private static final Pattern LIMIT = Pattern.compile("^may take (\\d{1,12}) min(, )?");

    /** Begins the detail of a run that an operator has stopped. The words are part of the format. */
    private static final String STOPPED_BY = "it was told to stop by ";

    /** Begins the detail of the run that reports an invalid row of a list. The words are part of the format. */
    private static final String INVALID_ROW = "its row is invalid. ";

    /** Has room for the two sentences about a cron expression. */
    private static final int MAX_LENGTH_OF_INVALID_ROW = 240;

    private Entries() {}

    /** Whether the entry says how a tick has turned out. */
    public static boolean isResult(RunRecord run) {
        return run.outcome() != Outcome.SKIPPED && run.outcome() != Outcome.RUNNING;
    }

    public static Optional<RunRecord> lastResult(List<RunRecord> history) {
        return history.stream().filter(Entries::isResult).findFirst();
    }

    public static RunRecord begun(
            long tick, int attempt, boolean byHand, String node, long token, long now, String detail) {
        Instant at = Instant.ofEpochMilli(tick);
        return new RunRecord(
                at,
                at,
                1,
                Outcome.RUNNING,
                attempt,
                byHand,
                node,
                token,
                Optional.of(Instant.ofEpochMilli(now)),
                Optional.empty(),
                JobRecord.fitted(detail));
    }

    /** Gives a run its outcome. {@code end} is {@link JobRecord#NEVER} if the run was not seen to end. */
    public static RunRecord ended(RunRecord run, Outcome outcome, long end, String detail) {
        Optional<Instant> ended = end == JobRecord.NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(end));
        String fitted = detail.startsWith(INVALID_ROW)
                ? JobRecord.fitted(detail, MAX_LENGTH_OF_INVALID_ROW)
                : JobRecord.fitted(detail);
        return changed(run, outcome, ended, detail.isEmpty() ? withoutLimit(run.detail()) : fitted);
    }

    /** Returns the detail of the run that reports an invalid row. Like any detail, it has no final period. */
    public static String invalidRow(String why) {
        return INVALID_ROW + (why.endsWith(".") ? why.substring(0, why.length() - 1) : why);
    }

    /** Whether {@code run} has failed only to report an invalid row, and so has not called the row's task. */
    public static boolean reportsInvalidRow(RunRecord run) {
        return run.outcome() == Outcome.FAILED && run.detail().startsWith(INVALID_ROW);
    }

    /** Replaces a run that {@link #reportsInvalidRow} once its row is valid. */
    static RunRecord corrected(RunRecord run) {
        Ticks.Span tick = Ticks.Span.of(run.tick().toEpochMilli());
        return notRun(tick, Outcome.SKIPPED, run.byHand(), run.node(), run.token(), "its row was invalid");
    }

    /** Closes a run whose term has not recorded its end. */
    public static RunRecord lost(RunRecord open) {
        return ended(open, Outcome.LOST, JobRecord.NEVER, isStopped(open) ? "" : JobRecord.NO_END);
    }

    /** Notes who has stopped a run. A stop has no outcome of its own, because a reader may drop an entry whose outcome it does not know. */
    public static RunRecord stopped(RunRecord run, String asker) {
        return changed(run, run.outcome(), run.ended(), JobRecord.fitted(STOPPED_BY + asker));
    }

    /** Whether an operator has stopped this run. It may still be open. */
    public static boolean isStopped(RunRecord run) {
        return run.detail().startsWith(STOPPED_BY);
    }

    /** Whether a run was told to end, by its time limit or by an operator. */
    public static boolean isToldToEnd(RunRecord run) {
        return run.outcome() == Outcome.TIMED_OUT || isStopped(run);
    }

    static RunRecord changed(RunRecord run, Outcome outcome, Optional<Instant> ended, String detail) {
        return new RunRecord(
                run.tick(),
                run.lastTick(),
                1,
                outcome,
                run.attempt(),
                run.byHand(),
                run.node(),
                run.token(),
                run.began(),
                ended,
                detail);
    }

    public static RunRecord notRun(
            Ticks.Span ticks, Outcome outcome, boolean byHand, String node, long token, String why) {
        return new RunRecord(
                Instant.ofEpochMilli(ticks.first()),
                Instant.ofEpochMilli(ticks.last()),
                ticks.count(),
                outcome,
                0,
                byHand,
                node,
                token,
                Optional.empty(),
                Optional.empty(),
                JobRecord.fitted(why));
    }

    static RunRecord joined(RunRecord older, RunRecord newer) {
        Ticks.Span both = new Ticks.Span(
                older.tick().toEpochMilli(), newer.lastTick().toEpochMilli(), older.ticks() + newer.ticks());
        return notRun(both, newer.outcome(), false, newer.node(), newer.token(), newer.detail());
    }

    /** Adds a run's time limit to its detail if {@link Stall} needs it, because a visitor sees only the record. */
    public static String withLimit(String detail, Optional<Duration> limit) {
        String rest = withoutLimit(detail);
        return limit.filter(time -> time.compareTo(Stall.TIMEOUT) > 0)
                        .map(time ->
                                "may take " + time.plusSeconds(59).toMinutes() + " min" + (rest.isEmpty() ? "" : ", "))
                        .orElse("")
                + rest;
    }

    private static String withoutLimit(String detail) {
        return detail.isEmpty() ? detail : LIMIT.matcher(detail).replaceFirst("");
    }

    /** The limit that {@link #withLimit} has added, or zero. */
    static long limitMillisOf(RunRecord run) {
        Matcher limit = LIMIT.matcher(run.detail());
        return limit.find() ? Long.parseLong(limit.group(1)) * 60_000 : 0;
    }

    /** How long a run took; zero if that is unknown. */
    static long millisOf(RunRecord run) {
        return run.began()
                .flatMap(began -> run.ended().map(ended -> Math.max(0, ended.toEpochMilli() - began.toEpochMilli())))
                .orElse(0L);
    }
}

package dev.highlander.internal.job.record;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rule of {@code highlander run --once-per}: whether an earlier success makes a run unnecessary.
 *
 * <p>A <em>tick</em> is here the time at which a process was started, by its machine's clock. The rule compares ticks, so neither a
 * settle nor a long run changes its answer. Cron starts a line at the same reading of each clock, so clocks need not agree either.
 *
 * @param tick when the process that asks was started
 */
public record OncePer(Duration window, Instant tick) {
    /** A day has 23 hours when daylight saving time begins, and cron is not punctual. */
    private static final Duration MAX_TOLERANCE = Duration.ofMinutes(65);

    /** A time that is further ahead than this comes from a wrong clock. */
    private static final Duration FURTHEST_AHEAD = Duration.ofMinutes(1);

    /** A run that has succeeded. */
    public record Success(long token, String node, Instant tick, Instant began) {
        static Success of(RunRecord run) {
            return new Success(run.token(), run.node(), run.tick(), run.began().orElse(run.tick()));
        }
    }

    /**
     * Finds a success that makes the run unnecessary. A run by hand never does.
     *
     * @param inLedger the latest success in {@code highlander_runs}, which may have runs that the job's record lacks. Its times are the
     *     server's, converted to this machine's clock
     */
    public Optional<Success> doneBy(JobRecord record, Optional<Success> inLedger, Instant now) {
        List<Success> known = new ArrayList<>();
        successes(record).filter(run -> !run.byHand()).map(Success::of).forEach(known::add);
        inLedger.flatMap(row -> completed(row, record)).ifPresent(known::add);
        return known.stream().filter(success -> covers(success, now)).findFirst();
    }

    /** Finds the latest success if it lies in the future. Such a success does not count. */
    public static Optional<Success> inTheFuture(JobRecord record, Instant now) {
        return record.lastSuccess().map(Success::of).filter(success -> isAhead(success.tick, now));
    }

    private static Stream<RunRecord> successes(JobRecord record) {
        return Stream.concat(record.lastSuccess().stream(), record.history().stream())
                .filter(run -> run.outcome() == Outcome.SUCCEEDED);
    }

    /** Looks up a run of the ledger in the job's record, because only the record says how long it waited and whether it ran by hand. */
    private static Optional<Success> completed(Success row, JobRecord record) {
        RunRecord same = successes(record)
                .filter(run -> run.token() == row.token)
                .findFirst()
                .orElse(null);
        if (same == null) {
            return Optional.of(row);
        }
        Duration waited = Duration.between(same.tick(), Success.of(same).began);
        return same.byHand()
                ? Optional.empty()
                : Optional.of(new Success(row.token, row.node, row.began.minus(waited), row.began));
    }

    private boolean covers(Success success, Instant now) {
        Duration tenth = window.dividedBy(10);
        Duration tolerance = tenth.compareTo(MAX_TOLERANCE) < 0 ? tenth : MAX_TOLERANCE;
        boolean isRecent = success.tick.isAfter(tick.minus(window).plus(tolerance));
        boolean beganMeanwhile = success.began.isAfter(tick) && !isAhead(success.began, now);
        return !isAhead(success.tick, now) && (isRecent || beganMeanwhile);
    }

    private static boolean isAhead(Instant time, Instant now) {
        return time.isAfter(now.plus(FURTHEST_AHEAD));
    }
}

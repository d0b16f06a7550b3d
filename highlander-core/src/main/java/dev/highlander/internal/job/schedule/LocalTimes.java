package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.Ticks;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Optional;
import java.util.function.Function;

/**
 * Turns the local times of a cron expression into ticks, by the rules of Debian's cron(8) for clock changes.
 *
 * @param isFixedTime whether the expression names its hours and minutes. Otherwise it follows real time
 * @param firstMatch returns the first whole second that matches, at or after its argument
 */
public record LocalTimes(boolean isFixedTime, Function<LocalDateTime, Optional<LocalDateTime>> firstMatch) {
    /** A longer change of the clock is a correction: no fixed time is made up for, and none is held back. */
    private static final Duration CORRECTION = Duration.ofHours(3);

    /** The rarest date, 29 February on one day of the week, comes within 40 years. */
    private static final Duration HORIZON = Duration.ofDays(41 * 366);

    /** Returns the first tick after {@code after}. Empty if the zone skips every time that matches, or after the year 9999. */
    public Optional<Instant> next(Instant after, ZoneId zone) {
        if (after.getEpochSecond() >= Ticks.END_OF_TIME / 1000) {
            return Optional.empty();
        }
        ZoneRules rules = zone.getRules();
        Instant from = after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        Instant horizon = from.plus(HORIZON);
        while (from.isBefore(horizon)) {
            Optional<Instant> tick = firstAtTheOffsetOf(from, rules);
            ZoneOffsetTransition change = rules.nextTransition(from);
            if (change == null || tick.isEmpty() || tick.get().isBefore(change.getInstant())) {
                return tick;
            }
            from = change.getInstant();
        }
        return Optional.empty();
    }

    /** Returns the first tick at or after {@code from}, as if the clocks never changed again. */
    private Optional<Instant> firstAtTheOffsetOf(Instant from, ZoneRules rules) {
        ZoneOffset offset = rules.getOffset(from);
        LocalDateTime earliest = LocalDateTime.ofInstant(from, offset);
        ZoneOffsetTransition change = rules.previousTransition(from.plusSeconds(1));
        // Fixed times go on where the old clock stopped. That includes those of a gap, and excludes those that repeat.
        if (isFixedTime
                && change != null
                && change.getDuration().abs().compareTo(CORRECTION) < 0
                && (from.equals(change.getInstant()) || earliest.isBefore(change.getDateTimeBefore()))) {
            earliest = change.getDateTimeBefore();
        }
        return firstMatch
                .apply(earliest)
                .map(time -> time.toInstant(offset))
                .map(tick -> tick.isBefore(from) ? from : tick);
    }
}

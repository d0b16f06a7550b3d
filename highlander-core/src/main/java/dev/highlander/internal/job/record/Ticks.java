package dev.highlander.internal.job.record;

import static dev.highlander.internal.job.record.JobRecord.NEVER;

import dev.highlander.job.Schedule;
import java.time.Instant;

/** The ticks of a schedule, in the times of {@link JobRecord}. */
public record Ticks(Schedule schedule) {
    /** The end of the year 9999. Later ticks never come. */
    public static final long END_OF_TIME = 253_402_300_799_999L;

    /** A calendar is not counted further, because a long gap may have millions of ticks. */
    private static final int MAX_COUNTED = 10_000;

    /** Consecutive ticks. */
    public record Span(long first, long last, long count) {
        public static Span of(long tick) {
            return new Span(tick, tick, 1);
        }
    }

    /** Ticks are rounded down to milliseconds, so a tick within the millisecond {@code time} is not after it. */
    public long after(long time) {
        Instant start = Instant.ofEpochMilli(time);
        Instant end = start.plusNanos(999_999);
        Instant next = schedule.next(start).orElse(null);
        if (next != null && next.isAfter(start) && !next.isAfter(end)) {
            next = schedule.next(end).orElse(null);
        }
        if (next == null || next.getEpochSecond() > END_OF_TIME / 1000) {
            return NEVER;
        }
        if (next.toEpochMilli() <= time) {
            throw new IllegalStateException("The schedule " + schedule + " gave " + next + " as the tick after "
                    + Instant.ofEpochMilli(time) + ". Make it return a later time.");
        }
        return next.toEpochMilli();
    }

    /** Returns the tick {@code first}, and the ticks that follow it up to and including {@code until}. */
    public Span from(long first, long until) {
        long second = after(first);
        if (second > until) {
            return Span.of(first);
        }
        if (schedule.kind() != Schedule.Kind.CALENDAR) {
            long more = (until - first) / (second - first);
            return new Span(first, first + more * (second - first), more + 1);
        }
        long last = first;
        int count = 1;
        for (long next = second; next <= until; next = after(last)) {
            last = count < MAX_COUNTED ? next : latest(next, until);
            count++;
        }
        return new Span(first, last, count);
    }

    /** Finds the latest tick up to {@code until} by a binary search. {@code tick} is one that is not later. */
    private long latest(long tick, long until) {
        long low = tick;
        long high = until;
        while (low < high) {
            long middle = low + (high - low) / 2;
            long next = after(middle);
            if (next <= until) {
                low = next;
            } else {
                high = middle;
            }
        }
        return low;
    }
}

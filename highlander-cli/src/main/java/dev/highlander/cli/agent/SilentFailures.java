package dev.highlander.cli.agent;

import dev.highlander.internal.job.record.Notice;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Decides which of a job's failures without output are mailed, because a script may fail whenever it has no work, as
 * {@code grep} does. Days are those of the calendar, so that a nightly job is mailed each night, even if the night before was only 23 hours ago.
 *
 * <p>A failure is mailed once a day for each exit status. The day is that of the job's zone, and each agent counts in its own memory.
 */
final class SilentFailures {
    private final ZoneId zone;
    private final Map<Cause, Mailed> mailed = new HashMap<>();

    /** A mail that promises a retry must not stand in for the news that the last try has failed too. */
    private record Cause(String detail, boolean isGivenUp) {
        static Cause of(Notice notice) {
            return new Cause(notice.entry().detail(), notice.isGivenUp());
        }
    }

    private record Mailed(LocalDate day, BooleanSupplier wasSent, long leftOut) {}

    SilentFailures(ZoneId zone) {
        this.zone = zone;
    }

    /** Counts {@code failure} and returns true, if one like it was mailed on the same day. */
    synchronized boolean leavesOut(Notice failure) {
        Mailed last = mailed.get(Cause.of(failure));
        if (last == null || !last.day.equals(dayOf(failure)) || !last.wasSent.getAsBoolean()) {
            return false;
        }
        mailed.put(Cause.of(failure), new Mailed(last.day, last.wasSent, last.leftOut + 1));
        return true;
    }

    synchronized String remark(Notice failure) {
        Mailed last = mailed.get(Cause.of(failure));
        return "\nThe run printed nothing, so this agent mails such a failure only once a day."
                + (last == null || last.leftOut == 0
                        ? ""
                        : " It has left out " + last.leftOut + " since the last mail.");
    }

    synchronized void mailed(Notice failure, BooleanSupplier wasSent) {
        mailed.put(Cause.of(failure), new Mailed(dayOf(failure), wasSent, 0));
    }

    private LocalDate dayOf(Notice failure) {
        return LocalDate.ofInstant(failure.entry().tick(), zone);
    }
}

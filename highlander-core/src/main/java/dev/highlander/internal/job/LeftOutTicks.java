package dev.highlander.internal.job;

import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the skipped and missed ticks of a quick job from flooding the log. The first one gets its own warning, and those that follow get
 * one summary a minute. Used on the agenda of the jobs.
 *
 * <p>Consecutive ticks that did not run share one entry of the record. They are logged about once a minute for each job, but all are
 * counted.
 */
final class LeftOutTicks {
    private static final long QUIET_NANOS = 60_000_000_000L;

    private final String job;
    private final Time time;
    private final Agenda agenda;
    private boolean isQuiet;
    private long skipped;
    private long missed;
    private @Nullable RunRecord latest;

    LeftOutTicks(String job, Time time, Agenda agenda) {
        this.job = job;
        this.time = time;
        this.agenda = agenda;
    }

    /** Returns whether the next summary covers {@code entry}, so that it needs no line of its own. */
    boolean summarizes(RunRecord entry) {
        if (entry.byHand() || (entry.outcome() != Outcome.SKIPPED && entry.outcome() != Outcome.MISSED)) {
            return false;
        }
        if (!isQuiet) {
            keepQuiet();
            return false;
        }
        if (entry.outcome() == Outcome.SKIPPED) {
            skipped += entry.ticks();
        } else {
            missed += entry.ticks();
        }
        latest = entry;
        return true;
    }

    private void keepQuiet() {
        isQuiet = true;
        agenda.at(Time.plus(time.nanos(), QUIET_NANOS), this::summarize);
    }

    private void summarize() {
        isQuiet = false;
        if (latest != null) {
            flush();
            keepQuiet();
        }
    }

    /** Logs the next summary now. Call this when the job closes, because the agenda's timers end with the last job. */
    void flush() {
        if (latest != null) {
            JobLog.leftOut(job, skipped, missed, latest);
            skipped = 0;
            missed = 0;
            latest = null;
        }
    }
}

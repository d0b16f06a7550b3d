package dev.highlander.internal.job.record;

import dev.highlander.internal.job.record.Suspicion.Kind;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides when the last holder of a job reports a {@link Suspicion}. It is asked every few seconds, and gives each answer once. */
public final class Suspicions {
    /** A failover of the lock service ends within this time. */
    private static final Duration LONG_OUTAGE = Duration.ofMinutes(5);

    /** A takeover ends within this time, even if it waits for a dead run. */
    private static final Duration LONG_WAIT = Duration.ofMinutes(10);

    private @Nullable RunId hung;
    private Instant hungUpTo = Instant.MIN;
    private boolean hasReportedCost;

    private long awaited = JobRecord.NEVER;
    private Instant waitsSince = Instant.MAX;
    private boolean hasReportedWait;

    /** Judges a job whose run is on this node. A hung run is reported again whenever it has cost another tick. */
    public Optional<Suspicion> ofRun(JobStatus job, Instant now) {
        RunRecord run = job.running().orElse(null);
        if (run == null || Stall.of(job, now, Map.of()).orElse(null) != Stall.HANGS) {
            return Optional.empty();
        }
        Instant tick = skipped(job).map(RunRecord::lastTick).orElse(run.tick());
        if (!RunId.of(run).equals(hung)) {
            hung = RunId.of(run);
            hasReportedCost = false;
        } else if (!tick.isAfter(hungUpTo)) {
            return Optional.empty();
        }
        hungUpTo = tick;
        return Optional.of(new Suspicion(Kind.HANGS, tick, run.began().orElseThrow()));
    }

    private static Optional<RunRecord> skipped(JobStatus job) {
        return job.history().stream().findFirst().filter(entry -> entry.outcome() == Outcome.SKIPPED);
    }

    /** Reports the ticks that were skipped for a hung run as missed. The history keeps them as skipped. */
    public Optional<Notice> costOfRun(JobStatus job) {
        if (hasReportedCost
                || job.running().filter(run -> RunId.of(run).equals(hung)).isEmpty()
                || skipped(job).isEmpty()) {
            return Optional.empty();
        }
        hasReportedCost = true;
        RunRecord skipped = skipped(job).orElseThrow();
        Ticks.Span ticks =
                new Ticks.Span(skipped.tick().toEpochMilli(), skipped.lastTick().toEpochMilli(), skipped.ticks());
        RunRecord missed =
                Entries.notRun(ticks, Outcome.MISSED, false, skipped.node(), skipped.token(), "an earlier run hangs");
        return Optional.of(new Notice(missed, false, true));
    }

    /**
     * Judges the next try that should begin.
     *
     * @param due its time, or {@link JobRecord#NEVER} if this node has nothing to report
     * @param awaySince the time since which this node can't use the lock service
     */
    public Optional<Suspicion> ofWait(long due, Optional<Instant> awaySince, Instant now) {
        if (due > now.toEpochMilli()) {
            awaited = JobRecord.NEVER;
            return Optional.empty();
        }
        if (due != awaited) {
            awaited = due;
            waitsSince = now; // not the tick itself, which is long past after a start or a resume
            hasReportedWait = false;
        }
        Instant tick = Instant.ofEpochMilli(due);
        Optional<Suspicion> found = awaySince
                .filter(since -> now.isAfter(since.plus(LONG_OUTAGE)))
                .map(since -> new Suspicion(Kind.OUTAGE, tick, since))
                .or(() -> Optional.of(new Suspicion(Kind.OVERDUE, tick, waitsSince))
                        .filter(_ -> now.isAfter(waitsSince.plus(LONG_WAIT))))
                .filter(_ -> !hasReportedWait);
        hasReportedWait |= found.isPresent();
        return found;
    }
}

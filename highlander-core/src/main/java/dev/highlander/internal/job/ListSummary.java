package dev.highlander.internal.job;

import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.ListMark.Counts;
import dev.highlander.internal.job.record.ListMark.Refusal;
import dev.highlander.internal.job.record.ListedRecords;
import dev.highlander.job.JobStatus;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Counts the listed jobs of one term every few seconds, and stores each change in the reader's record. Used on the agenda of the jobs. */
final class ListSummary {
    private static final long MAX_START_NANOS = 60_000_000_000L;

    private final OpenJob reader;
    private final OpenList list;
    private final Time time;
    private final Collection<JobRunner> runners;
    private final BooleanSupplier isLeaving;
    private final ListLog log;
    private Agenda.Timer timer = () -> {};
    private long startsUntil = Long.MAX_VALUE;

    /** {@code runners} is a view that follows the list. */
    ListSummary(OpenJob reader, OpenList list, Time time, Collection<JobRunner> runners, BooleanSupplier isLeaving) {
        this.reader = reader;
        this.list = list;
        this.time = time;
        this.runners = runners;
        this.isLeaving = isLeaving;
        this.log = new ListLog(reader.label(), time);
    }

    ListLog log() {
        return log;
    }

    /** A reading has ended. The write of its outcome stores the result. */
    void read(int rows, Refusal refusal) {
        startsUntil = Math.min(startsUntil, Time.plus(time.nanos(), MAX_START_NANOS));
        log.read(rows, refusal);
        list.show(list.mark().with(refusal));
        count();
    }

    private void countAndStore() {
        ListMark before = list.mark();
        count();
        if (!list.mark().equals(before)) {
            reader.writeAgain();
        }
    }

    /** The counts of the earlier term stay until each job knows its record, or an alert would end at each takeover. */
    private void count() {
        timer.cancel();
        if (isLeaving.getAsBoolean()) {
            return;
        }
        timer = reader.storage()
                .agenda()
                .at(Time.plus(time.nanos(), TimeUnit.MILLISECONDS.toNanos(NodeJobs.WATCH_MILLIS)), this::countAndStore);
        if (time.nanos() < startsUntil && !runners.stream().allMatch(JobRunner::hasRecord)) {
            return;
        }
        Instant now = time.instant();
        int waiting = 0;
        List<String> failing = new ArrayList<>();
        List<String> unsuccessful = new ArrayList<>();
        for (JobRunner runner : runners) {
            OpenJob job = runner.job();
            JobStatus status = job.status();
            waiting += job.waitsForTurn() ? 1 : 0;
            if (ListedRecords.isFailing(status, now, reader.keyRecords())) {
                failing.add(status.name());
            }
            if (ListedRecords.lacksSuccess(status)) {
                unsuccessful.add(job.id());
            }
        }
        Counts counts = Counts.of(runners.size(), waiting, failing);
        list.show(list.mark().with(counts, now.toEpochMilli()));
        list.unsuccessfulIds(unsuccessful);
        log.counted(counts);
    }

    void close() {
        timer.cancel();
        log.flush();
    }
}

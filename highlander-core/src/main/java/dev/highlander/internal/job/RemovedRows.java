package dev.highlander.internal.job;

import dev.highlander.Term;
import dev.highlander.internal.job.record.ListedRecords;
import dev.highlander.lock.JobRecords;
import dev.highlander.time.Time;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Marks the records of the jobs that have left a list, and later deletes them, as {@link ListedRecords} decides. Each record is a task of
 * its own for the store, so an empty reading does not hold up the writes of other jobs. Used on the agenda of the jobs.
 */
final class RemovedRows {
    private static final long SWEEP_NANOS = TimeUnit.DAYS.toNanos(1);

    private final JobStorage storage;
    private final Term term;
    private final Time time;
    private final Predicate<String> isKept;
    private long sweepAt = Long.MIN_VALUE;

    /** {@code isKept} is asked on the thread of the store. So a job that returns meanwhile reads its record only after the change. */
    RemovedRows(JobStorage storage, Term term, Time time, Predicate<String> isKept) {
        this.storage = storage;
        this.term = term;
        this.time = time;
        this.isKept = isKept;
    }

    /** Looks at all records, once a day and at a term's first reading, because rows may leave while no node runs. */
    void sweepIfDue() {
        if (time.nanos() >= sweepAt) {
            sweepAt = Time.plus(time.nanos(), SWEEP_NANOS);
            storage.attempt(false, this::outdatedIn, ids -> ids.forEach(this::mark), this::sweepAtNextReading);
        }
    }

    void mark(String id) {
        storage.attempt(false, store -> update(store, id), _ -> {}, this::sweepAtNextReading);
    }

    private void sweepAtNextReading() {
        sweepAt = Long.MIN_VALUE;
    }

    private List<String> outdatedIn(JobRecords store) {
        return store.readAll().entrySet().stream()
                .filter(each -> replacementOf(each.getKey(), each.getValue()).isPresent())
                .map(each -> each.getKey())
                .toList();
    }

    private boolean update(JobRecords store, String id) {
        String text = isKept.test(id) ? "" : store.read(List.of(id)).getOrDefault(id, "");
        return replacementOf(id, text)
                .map(next -> store.replace(id, text, next))
                .orElse(false);
    }

    private Optional<String> replacementOf(String id, String text) {
        return isKept.test(id)
                ? Optional.empty()
                : ListedRecords.withoutJob(
                        text, term.key(), term.token(), time.instant().toEpochMilli());
    }
}

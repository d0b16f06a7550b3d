package dev.highlander.internal.request;

import dev.highlander.internal.access.OptionalRecords;
import dev.highlander.internal.request.PauseCopy.Result;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.StoredRequests;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Carries out the comparisons of {@link PauseCopy}, one at a time, each on a thread of its own. */
final class PauseCopier {
    private final OptionalRecords records;
    private final JobRecords store;
    private final Time time;
    private final BooleanSupplier isNeeded;
    private volatile boolean hasStore;
    private volatile boolean hasWarned;

    /** Warns of a failed comparison only if {@code isNeeded} returns true at the time of the failure. */
    PauseCopier(OptionalRecords records, Time time, BooleanSupplier isNeeded) {
        this.records = records;
        this.store = records.pauses();
        this.time = time;
        this.isNeeded = isNeeded;
    }

    /** Writes the changes in {@code known}. {@code then} gets the pauses that were stored, even if a write has failed. */
    void compare(List<SharedRecord> known, BiConsumer<Result, List<SharedRecord>> then) {
        try {
            time.fork("highlander-pauses", () -> compareNow(known, then));
        } catch (RuntimeException | Error e) { // no thread is available
            then.accept(failed(e), List.of());
        }
    }

    private void compareNow(List<SharedRecord> known, BiConsumer<Result, List<SharedRecord>> then) {
        Map<String, String> stored = Map.of();
        Result result = Result.ABSENT;
        try {
            if (hasStore || store.absence().isEmpty()) {
                hasStore = true;
                stored = store.readAll();
                for (SharedRecord each : known) {
                    write(each, stored.getOrDefault(each.name(), ""));
                }
                result = Result.COPIED;
            }
            hasWarned = false;
            records.warnOfPauses(List.of());
        } catch (RuntimeException | Error e) {
            result = failed(e);
        }
        then.accept(result, StoredRequests.recordsIn(stored));
    }

    /** All nodes write the same change at once, so most of them find it done at their second look. */
    private void write(SharedRecord known, String stored) {
        String next = PauseCopy.next(stored, known);
        if (!next.equals(stored) && !store.replace(known.name(), stored, next)) {
            write(known, store.read(List.of(known.name())).getOrDefault(known.name(), ""));
        }
    }

    private Result failed(Throwable why) {
        if (!hasWarned && isNeeded.getAsBoolean()) {
            hasWarned = true;
            Problem problem = new Problem(
                    "PAUSES_NOT_STORED",
                    "Pauses can't be read from or saved to the table of job records, so a restart of all nodes may undo a pause or a resume.",
                    "This node takes keys anyway, and tries that table again. " + StoredRequests.describe(why));
            MoveHandler.LOG.log(Level.WARNING, problem.toString());
            records.warnOfPauses(List.of(problem));
        }
        return Result.FAILED;
    }
}

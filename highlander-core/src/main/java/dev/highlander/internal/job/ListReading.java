package dev.highlander.internal.job;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.ListMark.Cause;
import dev.highlander.internal.job.record.ListMark.Refusal;
import dev.highlander.job.JobList;
import dev.highlander.job.JobTask;
import dev.highlander.job.Run;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/** One reading of a {@link JobList}. It collects the rows on the threads of the reader, and then hands them to {@link ListedJobs}. */
public final class ListReading implements JobList {
    private static final int DEFAULT_MAX_RUNS = 4;

    /** Marks the task of a reader, so that a standby knows it as one too. Code that wraps such a task must implement this as well. */
    public interface Marker {}

    /**
     * A complete list.
     *
     * @param rows by the ids of their records
     * @param decorator wraps the task of each row
     */
    record Result(Map<String, ListedRow> rows, int maxRuns, Refusal refusal, UnaryOperator<JobTask> decorator) {}

    private final Key key;
    private final Set<String> unlistedIds;
    private final BiFunction<String, ZoneId, Schedule> crons;

    @GuardedBy("this")
    private final Map<String, ListedRow> rows = new LinkedHashMap<>();

    @GuardedBy("this")
    private Refusal refusal = Refusal.NONE;

    @GuardedBy("this")
    private int maxRuns = DEFAULT_MAX_RUNS;

    @GuardedBy("this")
    private boolean isClosed;

    private ListReading(Key key, Set<String> unlistedIds, BiFunction<String, ZoneId, Schedule> crons) {
        this.key = key;
        this.unlistedIds = unlistedIds;
        this.crons = crons;
    }

    /** Calls {@code reader}, and gives the key of {@code run} the jobs that it has listed. {@code crons} parses their expressions. */
    public static void read(
            Run run,
            JobList.Reader reader,
            BiFunction<String, ZoneId, Schedule> crons,
            UnaryOperator<JobTask> decorator)
            throws Exception {
        ListedJobs list = run instanceof RunThread thread
                ? thread.openJob().list().flatMap(OpenList::present).orElse(null)
                : null;
        if (list == null) {
            throw new IllegalStateException("The task of the reader " + run.job()
                    + " can't be called by other code. Schedule the JobSpec that JobSpec.listing has returned.");
        }
        list.requireStore();
        ListReading reading = new ListReading(run.term().key(), list.unlistedIds(), crons);
        reader.read(reading);
        Result result = reading.close(decorator);
        if (!run.term().isKilled()) { // an interrupted reader may return with half of its rows
            list.take(result);
        }
    }

    private synchronized Result close(UnaryOperator<JobTask> decorator) {
        isClosed = true;
        return new Result(rows, maxRuns, refusal, decorator);
    }

    @GuardedBy("this")
    private void refuseIfClosed() {
        if (isClosed) {
            throw new IllegalStateException(
                    "This JobList can't change any more, because its reader has returned. To apply an edit at"
                            + " once, run the reader with Highlander.runNow.");
        }
    }

    @Override
    public void add(String name, String cron, String zone, JobTask task) {
        put(name, () -> {
            try {
                ZoneId zoneId = ZoneId.of(Objects.requireNonNull(zone, "Its zone is null."));
                return rowOf(
                        name, crons.apply(Objects.requireNonNull(cron, "Its cron expression is null."), zoneId), task);
            } catch (RuntimeException e) { // no code of the user has run, so the message holds no secret
                return ListedRow.wrong(name, String.valueOf(e.getMessage()), e);
            }
        });
    }

    @Override
    public void add(String name, Supplier<Schedule> schedule, JobTask task) {
        put(name, () -> {
            try {
                return rowOf(name, schedule.get(), task);
            } catch (RuntimeException e) {
                return ListedRow.wrong(name, e);
            }
        });
    }

    private synchronized void put(String name, Supplier<ListedRow> row) {
        refuseIfClosed();
        String id = idOf(name);
        if (id == null) {
            refusal = refusal.and(Cause.INVALID_NAME, String.valueOf(name));
        } else if (rows.containsKey(id) || unlistedIds.contains(id)) {
            refusal = refusal.and(Cause.REPEATED_NAME, name);
        } else if (rows.size() >= ListMark.MAX_JOBS) {
            refusal = refusal.and(Cause.TOO_MANY, name);
        } else {
            rows.put(id, row.get());
        }
    }

    private @Nullable String idOf(@Nullable String name) {
        try {
            return name == null ? null : JobRecord.idOf(key, name);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static ListedRow rowOf(String name, @Nullable Schedule schedule, @Nullable JobTask task) {
        if (schedule != null && task != null) {
            return ListedRow.of(name, schedule, task);
        }
        String why = schedule == null ? "Its schedule is null." : "Its task is null.";
        return ListedRow.wrong(name, why, new NullPointerException(why));
    }

    @Override
    public synchronized void limit(int maxRuns) {
        refuseIfClosed();
        if (maxRuns < 1) {
            throw new IllegalArgumentException("A limit of " + maxRuns + " runs is too small. Use at least 1.");
        }
        this.maxRuns = maxRuns;
    }
}

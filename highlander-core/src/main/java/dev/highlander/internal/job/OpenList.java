package dev.highlander.internal.job;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A reader's list as one node knows it, through all the reader's terms. Only the holder has the listed jobs, and a standby has their
 * summary. Public methods may be called from any thread. The others run on the agenda of the jobs, unless they say otherwise.
 */
public final class OpenList {
    private volatile ListMark mark = ListMark.NONE;
    private volatile @Nullable ListedJobs present;
    private volatile List<String> unsuccessfulIds = List.of();

    /** The records that the last term on this node could not write, by their ids. */
    private final Map<String, JobRecord> unwritten = new HashMap<>();

    OpenList() {}

    /** The summary, which is a few seconds old. */
    public ListMark mark() {
        return mark;
    }

    void show(ListMark next) {
        mark = next;
    }

    /** May be called on any thread. */
    Optional<ListedJobs> present() {
        return Optional.ofNullable(present);
    }

    void runBy(ListedJobs jobs) {
        present = jobs;
    }

    void leftBy(ListedJobs jobs, Map<String, JobRecord> unwrittenRecords) {
        present = jobs.equals(present) ? null : present;
        unsuccessfulIds = List.of();
        unwritten.clear();
        unwritten.putAll(unwrittenRecords);
    }

    Optional<JobRecord> takeUnwritten(String id) {
        return Optional.ofNullable(unwritten.remove(id));
    }

    /** The listed jobs that this node runs. */
    public Stream<OpenJob> jobs() {
        return present().stream().flatMap(ListedJobs::jobs);
    }

    /** Finds one of the {@link #jobs} by the id of its record. */
    public Optional<OpenJob> job(String id) {
        return present().flatMap(jobs -> jobs.job(id));
    }

    /** The jobs whose acknowledgements the summary needs. */
    List<String> unsuccessfulIds() {
        return unsuccessfulIds;
    }

    void unsuccessfulIds(List<String> ids) {
        unsuccessfulIds = ids;
    }
}

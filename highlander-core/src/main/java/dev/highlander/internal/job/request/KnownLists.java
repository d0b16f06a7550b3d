package dev.highlander.internal.job.request;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The readers and their listed jobs, as the stored records describe them.
 *
 * @param listed the ids of the records of the jobs that are in a list
 * @param marks the mark of each reader, by the normal form of its key
 */
public record KnownLists(Set<String> listed, Map<Key, ListMark> marks) {
    public static final KnownLists NONE = new KnownLists(Set.of(), Map.of());

    public boolean has(JobStatus job) {
        return !listed.isEmpty() && listed.contains(JobRecord.idOf(job.key(), job.name()));
    }

    public Optional<ListMark> markOf(Key key) {
        return Optional.ofNullable(marks.get(key.normal()));
    }
}

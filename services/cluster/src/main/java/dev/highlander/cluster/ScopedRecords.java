package dev.highlander.cluster;

import dev.highlander.internal.shared.LockScope;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Namespace;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Tells core the scope of a cluster, because the public class {@link ClusterLocks} can't implement an internal interface. */
record ScopedRecords(JobRecords records, String cluster, Namespace namespace) implements JobRecords, LockScope.Source {
    @Override
    public Optional<LockScope> scope() {
        return Optional.of(new LockScope("cluster " + cluster, namespace));
    }

    @Override
    public Optional<Problem> absence() {
        return records.absence();
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        return records.read(ids);
    }

    @Override
    public Map<String, String> readAll() {
        return records.readAll();
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        return records.replace(id, expected, text);
    }
}

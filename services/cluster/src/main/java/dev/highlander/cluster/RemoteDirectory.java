package dev.highlander.cluster;

import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Namespace;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * A directory that asks the members at their ports, with a new {@link ClusterDirectory} for each call.
 *
 * @param first finds the members to ask first
 * @param timeout how long each member may take to answer
 */
record RemoteDirectory(
        Namespace namespace, Supplier<StatusFormat> format, Supplier<List<HostPort>> first, Duration timeout)
        implements KeyDirectory {
    @Override
    public List<Entry> read() {
        return directory(format.get()).read(first.get());
    }

    @Override
    public Roster roster() {
        StatusFormat used = format.get();
        return directory(used)
                .roster(first.get(), member -> StatusClient.visit(member, used, MemberNames.QUESTION, timeout));
    }

    private ClusterDirectory directory(StatusFormat used) {
        return new ClusterDirectory(used.cluster(), namespace, member -> StatusClient.status(member, used, timeout));
    }
}

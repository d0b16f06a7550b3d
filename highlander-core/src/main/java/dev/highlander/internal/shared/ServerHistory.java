package dev.highlander.internal.shared;

import dev.highlander.time.Time;
import java.time.Duration;
import java.util.OptionalLong;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/** Remembers when a node has last found that its database server has restarted, or is another one. */
public final class ServerHistory {
    private final Time time;

    @GuardedBy("this")
    private @Nullable String latest;

    @GuardedBy("this")
    private OptionalLong changedAt = OptionalLong.empty();

    public ServerHistory(Time time) {
        this.time = time;
    }

    /** {@code incarnation} differs for each start of each server. It is null if the server does not tell it, which proves no change. */
    public synchronized void saw(@Nullable String incarnation) {
        if (latest != null && incarnation != null && !latest.equals(incarnation)) {
            changedAt = OptionalLong.of(time.nanos());
        }
        latest = incarnation;
    }

    public synchronized boolean hasChangedWithin(Duration past) {
        return changedAt.isPresent() && time.nanos() - changedAt.getAsLong() < past.toNanos();
    }
}

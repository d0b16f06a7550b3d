package dev.highlander.postgres.internal.session;

import dev.highlander.spi.Sent;
import dev.highlander.time.Time;
import org.jspecify.annotations.Nullable;

/** The latest confirmed check of a session. It extends all holds of that session. */
final class SessionTrust {
    private final Time time;
    private final long leaseNanos;
    private volatile @Nullable Sent latest;

    SessionTrust(Time time, long leaseNanos) {
        this.time = time;
        this.leaseNanos = leaseNanos;
    }

    void raise(Sent check) {
        latest = check;
    }

    /** The end of the lease of a hold whose grant was asked for at {@code asked}. */
    long deadBy(Sent asked) {
        Sent check = latest;
        long leap = time.leap();
        long byGrant = asked.deadBy(leaseNanos, leap);
        return check == null ? byGrant : Math.max(byGrant, check.deadBy(leaseNanos, leap));
    }
}

package dev.highlander.spi;

import dev.highlander.lock.Lease;
import dev.highlander.supervisor.CheckReturnValue;
import dev.highlander.time.Time;
import org.jspecify.annotations.Nullable;

/** The time until which holds are certain. One thread extends it, and holds read it from any thread. */
public final class Trust {
    private final long leaseNanos;
    private final Time time;
    private final @Nullable Trust shared;
    private volatile @Nullable Sent from;

    public Trust(Moment from, Lease lease, Time time) {
        this(new Sent(from.at(), from.leap()), null, lease.nanos(), time);
    }

    /** Creates a trust that counts as expired until it is extended. */
    public Trust(Lease lease, Time time) {
        this(null, null, lease.nanos(), time);
    }

    private Trust(@Nullable Sent from, @Nullable Trust shared, long leaseNanos, Time time) {
        this.from = from;
        this.shared = shared;
        this.leaseNanos = leaseNanos;
        this.time = time;
    }

    /** Returns a trust for one hold. It lasts for a lease from {@code grant}, or as long as this trust, whichever ends later. */
    @CheckReturnValue
    public Trust orFrom(Sent grant) {
        return new Trust(grant, this, leaseNanos, time);
    }

    public void extend(Moment later) {
        extend(new Sent(later.at(), later.leap()));
    }

    public void extend(Sent later) {
        from = later;
    }

    public long deadBy() {
        // Read the field before time.leap(): a suspend between the two reads then shortens the lease.
        Sent sent = from;
        long own = sent == null ? Long.MIN_VALUE : sent.deadBy(leaseNanos, time.leap());
        return shared == null ? own : Math.max(own, shared.deadBy());
    }
}

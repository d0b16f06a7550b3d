package dev.highlander.spi;

import dev.highlander.lock.Lease;
import dev.highlander.time.Time;

/** The time until which holds are certain. One thread extends it, and holds read it from any thread. */
public final class Trust {
    private final long leaseNanos;
    private final Time time;
    private volatile Moment from;

    public Trust(Moment from, Lease lease, Time time) {
        this.from = from;
        this.leaseNanos = lease.nanos();
        this.time = time;
    }

    public void extend(Moment later) {
        from = later;
    }

    public long deadBy() {
        return from.deadBy(leaseNanos, time.leap());
    }
}

package dev.highlander.spi;

import dev.highlander.time.Time;

/**
 * The moment before a request is sent. What the request confirms is certain for a lease from here.
 *
 * @param at {@link Time#nanos()}
 * @param leap {@link Time#leap()}, read before {@code at}: a sleep between the two then shortens the lease instead of being missed
 */
public record Sent(long at, long leap) {
    /** The present moment. Call this before anything of the request is sent. */
    public static Sent now(Time time) {
        long leap = time.leap();
        return new Sent(time.nanos(), leap);
    }

    /** The end of a lease that counts from here, less what the machine has slept since, which {@link Time#nanos()} leaves out. */
    public long deadBy(long leaseNanos, long leapNow) {
        return at + leaseNanos - (leapNow - leap);
    }
}

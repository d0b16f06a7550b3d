package dev.highlander.spi;

import dev.highlander.time.Time;

/**
 * The moment before a request is sent. A lock that the request confirms is certain for a lease from this moment.
 *
 * @param at {@link Time#nanos()}
 * @param leap {@link Time#leap()}, read before {@code at}: a suspend between the two readings then shortens the lease instead of
 *     being missed
 */
public record Sent(long at, long leap) {
    /** The present moment. Call this before any part of the request is sent. */
    public static Sent now(Time time) {
        long leap = time.leap();
        return new Sent(time.nanos(), leap);
    }

    /**
     * The end of a lease that counts from this moment. Any time that the computer has spent suspended since then is subtracted,
     * because {@link Time#nanos()} leaves it out.
     */
    public long deadBy(long leaseNanos, long leapNow) {
        return at + leaseNanos - (leapNow - leap);
    }
}

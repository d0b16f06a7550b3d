package dev.highlander.spi;

import dev.highlander.time.Time;

/**
 * A moment on all clocks of a node, for protocols that derive tokens from the wall clock.
 *
 * @param at {@link Time#nanos()}
 * @param leap {@link Time#leap()}, as in {@link Sent}
 * @param wallMicros the wall clock in microseconds since 1970, for tokens and for people
 */
public record Moment(long at, long leap, long wallMicros) {
    public static Moment now(Time time) {
        Sent sent = Sent.now(time);
        return new Moment(sent.at(), sent.leap(), time.instant().toEpochMilli() * 1000);
    }

    /** The end of a lease that counts from this moment, as {@link Sent#deadBy} computes it. */
    public long deadBy(long leaseNanos, long leapNow) {
        return new Sent(at, leap).deadBy(leaseNanos, leapNow);
    }
}

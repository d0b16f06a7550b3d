package dev.highlander.internal.lifeline;

import dev.highlander.lock.Lease;

/**
 * Decides about one connection to a {@code Lifeline}: what its bytes mean, and how long it may stay. It has no threads,
 * no I/O and no clock. Times are in nanoseconds.
 */
public final class LifelineVisitor {
    /** How long a new connection has for its first challenge. */
    static final long TIMEOUT_NANOS = 10_000_000_000L;
    /** How long a standby may be silent between two challenges. The listener does not know its lease, so it assumes the longest. */
    static final long IDLE_NANOS = idleLimit(Lease.MAX.toNanos());
    /** The rate limit of one connection. A standby sends only a few challenges in each lease. */
    public static final int CHALLENGES_A_SECOND = 50;

    private static final long SECOND = 1_000_000_000L;

    private final byte[] came = new byte[LifelineProof.CHALLENGE];
    private int length;
    private long deadline;
    private long second;
    private int inSecond;

    public LifelineVisitor(long now) {
        deadline = now + TIMEOUT_NANOS;
        second = now;
    }

    /**
     * How long a silent connection stays open after an answer. For one lease, a standby could mistake a close for the death of this
     * process. The limit is two leases, because the standby's clock may be slower.
     */
    public static long idleLimit(long leaseNanos) {
        return 2 * leaseNanos;
    }

    /** The decision about a byte. */
    public enum Verdict {
        /** More of the challenge has to come. */
        MORE,
        /** The challenge is complete, and {@link #challenge()} needs an answer. */
        ANSWER,
        /** The bytes are not a challenge, or the peer sends too many. The connection must be closed. */
        FOREIGN
    }

    public Verdict next(byte one, long now) {
        came[length++] = one;
        if (!LifelineProof.canBegin(came, length)) {
            return Verdict.FOREIGN;
        }
        if (length < LifelineProof.CHALLENGE) {
            return Verdict.MORE;
        }
        length = 0;
        deadline = now + IDLE_NANOS;
        if (now - second >= SECOND) {
            second = now;
            inSecond = 0;
        }
        return ++inSecond > CHALLENGES_A_SECOND ? Verdict.FOREIGN : Verdict.ANSWER;
    }

    /** The number of bytes that the present challenge still lacks. */
    public int missing() {
        return LifelineProof.CHALLENGE - length;
    }

    /** The challenge that has just been completed. */
    public byte[] challenge() {
        return came.clone();
    }

    /** The time at which a silent connection is closed. */
    public long deadline() {
        return deadline;
    }
}

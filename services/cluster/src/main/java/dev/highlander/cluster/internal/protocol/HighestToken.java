package dev.highlander.cluster.internal.protocol;

/**
 * The highest token that this node knows of. A new token is higher, and shows the time in microseconds since 1970 unless
 * clocks disagree.
 */
public final class HighestToken {
    /** The year 9999. A higher token is a forgery or a fault, and could use up all remaining tokens. */
    public static final long LAST = 253_402_300_799_000_000L;

    private long token;

    void heard(long other) {
        if (other <= LAST) {
            token = Math.max(token, other);
        }
    }

    long known() {
        return token;
    }

    long next(long wallMicros) {
        token = Math.max(token + 1, wallMicros);
        return token;
    }
}

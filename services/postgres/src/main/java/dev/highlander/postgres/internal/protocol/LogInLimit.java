package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;

/**
 * Decides how long a host may take for a log-in, in milliseconds.
 *
 * <p>The takeover bounds assume the usual limit. So the limit grows only for a node that has never connected, or whose last
 * log-in took longer than the usual limit.
 */
public final class LogInLimit {
    private static final long MAX_MILLIS = 30_000;

    private final long usual;
    private long present;
    private boolean mayBeSlow = true;

    public LogInLimit(Lease lease) {
        usual = Math.max(1000, lease.replyLimit() / 1_000_000);
        present = usual;
    }

    public long millis() {
        return present;
    }

    public void failedAfter(long millis) {
        present = mayBeSlow && millis >= present ? Math.max(usual, Math.min(MAX_MILLIS, 2 * present)) : usual;
    }

    public void succeededAfter(long millis) {
        mayBeSlow = present > usual && millis > usual;
        present = usual;
    }
}

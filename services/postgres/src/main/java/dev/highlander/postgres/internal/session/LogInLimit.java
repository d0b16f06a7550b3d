package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Lease;

/**
 * Decides how long a host may take for a log-in, in milliseconds.
 *
 * <p>The takeover bounds assume the usual limit. So the limit grows only for a node that has never connected, or whose last
 * log-in took longer than the usual limit.
 */
final class LogInLimit {
    private static final long LONGEST = 30_000;

    private final long usual;
    private long present;
    private boolean mayBeSlow = true;

    LogInLimit(Lease lease) {
        usual = Math.max(1000, lease.replyLimit() / 1_000_000);
        present = usual;
    }

    long millis() {
        return present;
    }

    void failedAfter(long millis) {
        present = mayBeSlow && millis >= present ? Math.max(usual, Math.min(LONGEST, 2 * present)) : usual;
    }

    void succeededAfter(long millis) {
        mayBeSlow = present > usual && millis > usual;
        present = usual;
    }
}

package dev.highlander.internal.singleton;

import static dev.highlander.time.Time.plus;

/**
 * Measures how long a child has reported no progress, in a process that may have been frozen itself.
 *
 * <p>The caller checks every quarter of the allowed time. A check that comes after more than half of that time shows
 * that the process was frozen, and its child too. The time since the previous check then does not count.
 */
class ProgressWatch {
    private static final long NEVER = Long.MAX_VALUE;

    /** The watch for a child that promises no progress. It has no state, so all such children share it. */
    private static final ProgressWatch ALLOWED = new ProgressWatch(NEVER) {
        @Override
        void begin(long now) {}

        @Override
        void progressed(long at) {}

        @Override
        boolean isTooLong(long now) {
            return false;
        }
    };

    private final long allowed;
    private long lookedAt;
    private long endsAt = NEVER;

    /**
     * Returns a watch that allows {@code allowed} nanoseconds without progress; {@link Long#MAX_VALUE} for no limit.
     */
    static ProgressWatch of(long allowed) {
        return allowed == NEVER ? ALLOWED : new ProgressWatch(allowed);
    }

    private ProgressWatch(long allowed) {
        this.allowed = allowed;
    }

    void begin(long now) {
        lookedAt = now;
        endsAt = plus(now, allowed);
    }

    void progressed(long at) {
        endsAt = Math.max(endsAt, plus(at, allowed));
    }

    boolean isTooLong(long now) {
        long away = now - lookedAt;
        lookedAt = now;
        if (away > allowed / 2) {
            endsAt = plus(endsAt, away);
        }
        return endsAt != NEVER && now >= endsAt;
    }

    /** The time of the next check. */
    long lookAt() {
        return allowed == NEVER ? NEVER : Math.min(endsAt, plus(lookedAt, allowed / 4));
    }
}

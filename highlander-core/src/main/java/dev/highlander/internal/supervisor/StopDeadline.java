package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Time;
import java.time.Duration;

/** The time that one stop of a service has. It can shrink during the stop, as when the key is lost. Any thread may read it. */
public final class StopDeadline {
    private final Time time;
    private volatile long beganAt;
    private volatile long killAt = Long.MAX_VALUE;
    private volatile boolean isAfterLoss;

    StopDeadline(Time time) {
        this.time = time;
        this.beganAt = time.nanos();
    }

    void begin() {
        beganAt = time.nanos();
    }

    synchronized void update(StopReason why, long killBy) {
        killAt = Math.min(killAt, killBy);
        isAfterLoss |= why == StopReason.LOST || why == StopReason.CONFLICT;
    }

    void expire(StopReason why) {
        update(why, time.nanos());
    }

    public Duration elapsed() {
        return Duration.ofNanos(time.nanos() - beganAt);
    }

    /** Negative once the grace is over. */
    public Duration timeLeft() {
        return Duration.ofNanos(killAt).minusNanos(time.nanos());
    }

    /** Whether this share of the time has passed, such as 0.5 for half. */
    public boolean hasUsed(double share) {
        return time.nanos() - beganAt >= share * ((double) killAt - beganAt);
    }

    /** Whether the stop was told of a lost key. A loss during an orderly stop may show only in the term. */
    public boolean isAfterLoss() {
        return isAfterLoss;
    }
}

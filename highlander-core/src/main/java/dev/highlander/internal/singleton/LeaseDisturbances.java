package dev.highlander.internal.singleton;

/**
 * Measures how much of one hold's lease was lost to steps of the wall clock and to pauses of the process. Reads no
 * clock.
 *
 * <p>A hold counts every leap of the wall clock against its lease, and does not expose when its last check was sent.
 * But by the boot clock, an earlier deadline of the hold stays valid, minus the time that the computer has been
 * suspended since.
 */
public final class LeaseDisturbances {
    /** Timers are late by less than this on a healthy machine. */
    private static final long PAUSE_NANOS = 100_000_000L;

    private long shown = Long.MIN_VALUE;
    private long lastLeap;
    private long lastSteps;
    private long stepped;
    private long step;
    private long slept;
    private long late;

    LeaseDisturbances() {}

    /**
     * Records the present deadline of the hold, with {@code Time.leap()} and {@code Time.steps()} of the same moment.
     *
     * @param lateNanos how long ago the caller's timer was due
     */
    void recordDeadline(long deadBy, long leap, long steps, long lateNanos) {
        if (shown != Long.MIN_VALUE) {
            long newStep = steps - lastSteps;
            long newSleep = leap - lastLeap - newStep;
            long fall = shown + stepped - newSleep - deadBy;
            // The deadline may also have fallen for another reason, so credit at most the size of the clock steps.
            stepped = Math.max(0, Math.min(fall, stepped + newStep));
            step = newStep > 0 ? newStep : step;
            slept += newSleep > PAUSE_NANOS ? newSleep : 0;
            late += lateNanos > PAUSE_NANOS ? lateNanos : 0;
        }
        shown = deadBy == Long.MAX_VALUE ? Long.MIN_VALUE : deadBy;
        lastLeap = leap;
        lastSteps = steps;
    }

    /** Resets the recorded pauses, because the hold has survived them. */
    void outlasted() {
        slept = 0;
        late = 0;
    }

    /** The time by which the lease would certainly last longer if the wall clock had not been set forward. */
    long stepped() {
        return stepped;
    }

    /** The size of the last step, if it still shortens the lease; otherwise zero. */
    public long step() {
        return stepped > 0 ? step : 0;
    }

    /** The sum of the leaps of the wall clock that may have been a suspend. */
    public long slept() {
        return slept;
    }

    /** A lower bound for the time in which the process did not run. */
    public long late() {
        return late;
    }
}

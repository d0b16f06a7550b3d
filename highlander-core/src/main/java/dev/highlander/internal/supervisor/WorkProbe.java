package dev.highlander.internal.supervisor;

/** Tells whether a part of a singleton is at work, for the page's downtime. No decision depends on it. */
public interface WorkProbe {
    long NOW = Long.MAX_VALUE;
    long NOT_AT_WORK = Long.MIN_VALUE;

    /** The time of the latest sign of work in nanoseconds, or a constant. The constants let the minimum of all parts describe the whole. */
    long workedAt();
}

package dev.highlander.internal.job.schedule;

/** Whether a job of a group may begin. */
public enum Turn {
    /** No job is in the way. */
    FREE,
    /** A job waits for the write before its run. Ticks grow late meanwhile, because the store may be down. */
    PROMISED,
    /** A job runs. */
    TAKEN;

    public Turn and(Turn other) {
        return compareTo(other) < 0 ? other : this;
    }
}

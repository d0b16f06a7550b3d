package dev.highlander.internal.job.schedule;

/** Whether a job may begin, as far as the other jobs of its group and its node are concerned. */
public enum Turn {
    /** No job is in the way. */
    FREE,
    /** No job of the group is in the way, but the {@link JobQueue} has not admitted this one. */
    QUEUED,
    /** A job waits for the write before its run. Ticks grow late meanwhile, because the store may be down. */
    PROMISED,
    /** A job runs. */
    TAKEN;

    public Turn and(Turn other) {
        return compareTo(other) < 0 ? other : this;
    }
}

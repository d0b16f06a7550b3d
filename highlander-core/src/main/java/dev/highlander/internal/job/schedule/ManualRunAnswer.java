package dev.highlander.internal.job.schedule;

/** The answer of a node that is asked to run a job now. */
public enum ManualRunAnswer {
    /** The run begins as soon as it is recorded. */
    BEGINS,
    /** The run waits for the end of another one. */
    WAITS,
    /** An earlier request still waits, so this one adds no run. */
    ALREADY_WAITS,
    /** This node does not run the job, or is stopping it. */
    NOT_HERE
}

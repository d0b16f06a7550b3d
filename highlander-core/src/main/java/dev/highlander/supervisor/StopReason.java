package dev.highlander.supervisor;

/** The reason why a child is asked to end. */
public enum StopReason {
    /** Its singleton or supervisor is being closed. */
    SHUTDOWN,
    /** Its key was lost: another node may start soon. */
    LOST,
    /** Another node held its key as well, and won. */
    CONFLICT,
    /** Its node stands aside for another. */
    YIELDED,
    /** The child has reported no progress for too long, or a job's run has reached its time limit or is stopped by an operator. */
    NO_PROGRESS
}

package dev.highlander.internal.reservation;

/** The reason why no reservation has kept a child from losing its key. The message of a halt names it, and an {@link UnreservedWarning} sends its name. */
public enum UnreservedReason {
    NO_JOB("If it needs more time to stop, give it an outageGrace, at the price of a slower takeover after a crash."),
    UNSUPPORTED(
            "The key can't be reserved. That needs Postgres, SQL tables, Kubernetes, Redis or MongoDB, and a key that no other library shares."),
    SWITCHED_OFF("The key is not reserved, because outlast is 0. Remove that setting to allow reservations."),
    NO_RECORDS(
            "The key can't be reserved, because this node stores no records of jobs. Let the node store these records."),
    STOP_ON_OUTAGE(
            "The key is not reserved, because stop-on-outage is set. Remove that setting to allow reservations."),
    VOLATILE_STORE(
            "Keys are not reserved, because this Redis may lose records. Give Redis an append-only file and no eviction, or set outlast."),
    /** A node is unmarked, because of its version or its permissions. Messages between nodes carry this name. */
    OLDER_NODE(
            "The key had no reservation, because these nodes would ignore it: %s. An earlier warning names the remedy."),
    SHUTDOWN(
            "This node gave up the key's reservation when it began to shut down. Drain the node first, so that its work ends before the shutdown."),
    NOT_STORED("The reservation was not stored before the key was lost. Look for an earlier warning with the cause."),
    ENDED(
            "Another node or \"highlander unreserve\" has ended the key's reservation. Use that command only for a dead node, and make sure that the lock service does not lose stored data."),
    TOO_SHORT("The outage has lasted longer than the run's reservation of %s. Set a longer outlast.");

    private final String advice;

    UnreservedReason(String advice) {
        this.advice = advice;
    }

    /** {@code detail} is the unmarked nodes, or the length of the reservation. The other reasons ignore it. */
    public String advice(String detail) {
        return advice.replace("%s", detail);
    }
}

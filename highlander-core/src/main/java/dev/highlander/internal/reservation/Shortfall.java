package dev.highlander.internal.reservation;

/** The reason why no reservation has kept a child from losing its key. The message of a halt names it, and an {@link Exposure} sends its name. */
public enum Shortfall {
    NO_JOB(
            "If this loop or service can't stop in time, make it a scheduled job, because only jobs keep running through an outage of the lock service."),
    UNSUPPORTED(
            "The run could not reserve its key. That needs Postgres, SQL tables, Kubernetes, Redis or MongoDB, and a key that no other library shares."),
    SWITCHED_OFF(
            "The run has not reserved its key, because outlast is 0. Remove that setting, so that runs outlast an outage."),
    NO_RECORDS(
            "The run could not reserve its key, because this node stores no records of jobs. Let the node store these records, so that runs outlast an outage."),
    STOP_ON_OUTAGE(
            "The run has not reserved its key, because stop-on-outage is set. Remove that setting, so that runs outlast an outage."),
    VOLATILE_STORE(
            "Runs do not reserve their keys, because this Redis may lose records. Give Redis an append-only file and no eviction, or set outlast."),
    OLDER_NODE(
            "The run had no reservation, because these nodes would ignore it: %s. An earlier warning names the remedy."),
    SHUTDOWN(
            "The run gave up its reservation when this node began to shut down. Drain the node first, so that its runs end before the shutdown."),
    NOT_STORED("The run's reservation was not stored before the key was lost. An earlier warning names the cause."),
    ENDED(
            "Another node or \"highlander unreserve\" has ended the run's reservation. Use that command only for a dead node, and make sure that the lock service does not lose stored data."),
    TOO_SHORT("The outage has lasted longer than the run's reservation of %s. Set a longer outlast.");

    private final String advice;

    Shortfall(String advice) {
        this.advice = advice;
    }

    /** {@code detail} is the older nodes, or the length of the reservation. The other reasons ignore it. */
    public String advice(String detail) {
        return advice.replace("%s", detail);
    }
}

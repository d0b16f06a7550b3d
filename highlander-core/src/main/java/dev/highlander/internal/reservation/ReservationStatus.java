package dev.highlander.internal.reservation;

import java.util.List;

/** The present effect of reservations on one hold. The kind says what {@code detail} contains. */
public record ReservationStatus(Kind kind, String detail) {
    public static final ReservationStatus NONE = new ReservationStatus(Kind.NONE, "");

    /** The remedy for {@link Kind#PREVENTED}. A look does not show why a node lacks its mark. */
    public static final String FOR_PREVENTERS =
            "Upgrade these nodes if they run another version. Otherwise grant their roles select, insert, update and delete on the"
                    + " table of job records; on Postgres, all nodes must be able to use the same tables named highlander_jobs.";

    /** The remedy if a node has found itself without the mark, so that its tables are the cause and no version. */
    public static final String FOR_OWN_TABLES =
            "The tables of job records, or the rights on them, differ between the nodes or have just changed. After a change, this"
                    + " ends by itself within three leases. Otherwise grant all nodes select, insert, update and delete on the same tables.";

    /** The remedy for {@link Kind#PREVENTED}, if {@code node} has found the {@code preventers}. */
    public static String remedy(String node, String preventers) {
        return List.of(preventers.split(", ")).contains(node) ? FOR_OWN_TABLES : FOR_PREVENTERS;
    }

    /** The names are part of a {@link ReservationReport}, and of a metric. */
    public enum Kind {
        NONE,
        /** The start waits for the reservation of the node {@code detail}. That is empty if the record is damaged. */
        WAITS,
        /** The start waits, because the record can't be read or replaced, for the reason {@code detail}. */
        UNKNOWN,
        /** A run has reserved the key, and the node has its lock. */
        RESERVED,
        /** A run goes on under its reservation alone. */
        WITHOUT_LOCK,
        /** A run has no reservation, because the nodes {@code detail} would ignore it. */
        PREVENTED,
        /** A run has no reservation, because storing it has failed for the reason {@code detail}. */
        FAILED
    }

    /** Whether a run wants a reservation, and has none. */
    public boolean lacksReservation() {
        return kind == Kind.PREVENTED || kind == Kind.FAILED;
    }
}

package dev.highlander.internal.reservation;

/** The present effect of reservations on one hold. The kind says what {@code detail} contains. */
public record ReservationStatus(Kind kind, String detail) {
    public static final ReservationStatus NONE = new ReservationStatus(Kind.NONE, "");

    /** The remedy for {@link Kind#PREVENTED}. A look does not show why a node lacks its mark. */
    public static final String FOR_PREVENTERS =
            "Upgrade these nodes if they are older than 0.6.0. Otherwise grant their roles select, insert, update and delete on the"
                    + " table of job records; on Postgres, all nodes must be able to use the same tables named highlander_jobs."
                    + " If these tables or their rights have just changed, this ends by itself.";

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

package dev.highlander.internal.reservation;

import dev.highlander.lock.Claimant;

/** A claimant whose holds are {@link ReservedHold}s. No method may block. */
public interface ReservingClaimant extends Claimant {
    /** Asks the claimant to set its timer again, because the child must now be down sooner. There is still time for a stop. */
    void deadlineFell();

    /** The child should stop in order, because the term has no lock, and the outcome of its last run is stored. */
    void outlived(ReservedHold hold);

    /** The store has lost the reservation of a run. */
    void doubtStore();

    /** The {@linkplain ReservedHold#status status} of the hold has changed. */
    void statusChanged(ReservedHold hold);

    /** The reservation of another key that the runs need too, which is the key of their {@code same-machine}. */
    Reserver sharedKey();

    /** The {@linkplain Reservation#fingerprint fingerprint} for its reservations. The port must stay bound until the child has ended. */
    String fingerprint();
}

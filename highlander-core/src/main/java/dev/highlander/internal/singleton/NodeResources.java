package dev.highlander.internal.singleton;

import dev.highlander.internal.reservation.HiddenShelf;
import dev.highlander.internal.reservation.NodeReservations;
import dev.highlander.internal.reservation.ReclaimRunner;
import dev.highlander.internal.reservation.ReservingClaimant;
import dev.highlander.internal.supervisor.ChildExecutor;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Key;
import dev.highlander.time.Agenda;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads and reservations that the runners of one node share.
 *
 * @param decisions decides and watches deadlines
 * @param executor starts and stops children
 * @param reservations null if the locks show none
 * @param notHeld makes a {@code NotHeldException} from its message, because its constructor is package-private
 */
public record NodeResources(
        Agenda decisions,
        ChildExecutor executor,
        @Nullable NodeReservations reservations,
        HiddenShelf hiddenShelf,
        Function<String, RuntimeException> notHeld) {
    public Optional<NodeReservations> reservationsInUse() {
        return reservations != null ? Optional.of(reservations) : hiddenShelf.found();
    }

    Claimant obeyingReservations(Key key, ReservingClaimant claimant) {
        return reservations == null ? hiddenShelf.around(key, claimant) : reservations.around(key, claimant);
    }

    /** See {@link NodeReservations#openReclaim}. */
    @Nullable
    ReclaimRunner openReclaim(Key key) {
        return reservations == null ? null : reservations.openReclaim(key);
    }
}

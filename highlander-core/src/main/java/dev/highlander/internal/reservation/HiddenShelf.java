package dev.highlander.internal.reservation;

import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.shared.ShelfOffer;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import java.util.Optional;
import java.util.function.Function;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node obey reservations although its locks show no shelf, because a wrapper hides it. The node learns of the shelf from its
 * first hold instead, see {@link ShelfOffer}. On a lock service without reservations, this class only passes the holds on.
 */
public final class HiddenShelf {
    private final Function<ReservationShelf, NodeReservations> opener;

    @GuardedBy("this")
    private @Nullable NodeReservations found;

    public HiddenShelf(Function<ReservationShelf, NodeReservations> opener) {
        this.opener = opener;
    }

    public synchronized Optional<NodeReservations> found() {
        return Optional.ofNullable(found);
    }

    private synchronized NodeReservations open(ReservationShelf shelf) {
        found = found == null ? opener.apply(shelf) : found;
        return found;
    }

    /** Returns a claimant that obeys reservations as soon as a hold offers the shelf. */
    public Claimant around(Key key, ReservingClaimant claimant) {
        return new Claimant() {
            private volatile Claimant next = claimant;

            @Override
            public void granted(Hold hold) {
                if (hold instanceof ReservationShelf.Source source) {
                    next = open(source.reservations()).around(key, claimant);
                }
                next.granted(hold);
            }

            @Override
            public void startable(Hold hold) {
                next.startable(hold);
            }

            @Override
            public void lost(Hold hold, Loss why) {
                next.lost(hold, why);
            }

            @Override
            public boolean diesWithProcess() {
                return claimant.diesWithProcess();
            }
        };
    }
}

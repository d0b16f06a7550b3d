package dev.highlander.internal.shared;

import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Attaches the {@link ReservationShelf} of a lock service to each hold that it grants. The service marks its node as obeying
 * reservations, so that node must find the shelf even if a wrapper around its {@link Locks} passes on nothing but the claims.
 */
public final class ShelfOffer implements Claimant {
    private final Claimant claimant;
    private final ReservationShelf shelf;
    /** The latest hold. The service grants the next one only after its release. */
    private volatile @Nullable Hold present;

    private ShelfOffer(Claimant claimant, ReservationShelf shelf) {
        this.claimant = claimant;
        this.shelf = shelf;
    }

    /** Returns the claimant that {@code service} should notify in place of {@code claimant}. */
    public static Claimant to(Claimant claimant, Locks service) {
        ReservationShelf shelf = ReservationShelf.of(service).orElse(null);
        return shelf == null ? claimant : new ShelfOffer(Objects.requireNonNull(claimant, "claimant"), shelf);
    }

    @Override
    public void granted(Hold hold) {
        Hold withShelf = new WithShelf(hold, shelf);
        present = withShelf;
        claimant.granted(withShelf);
    }

    @Override
    public void startable(Hold hold) {
        claimant.startable(Objects.requireNonNull(present));
    }

    @Override
    public void lost(Hold hold, Loss why) {
        claimant.lost(Objects.requireNonNull(present), why);
    }

    @Override
    public boolean diesWithProcess() {
        return claimant.diesWithProcess();
    }

    private record WithShelf(Hold lock, ReservationShelf reservations) implements Hold, ReservationShelf.Source {
        @Override
        public Key key() {
            return lock.key();
        }

        @Override
        public long token() {
            return lock.token();
        }

        @Override
        public OptionalLong previousToken() {
            return lock.previousToken();
        }

        @Override
        public boolean hasSeenEndOf(long token) {
            return lock.hasSeenEndOf(token);
        }

        @Override
        public long startNotBefore() {
            return lock.startNotBefore();
        }

        @Override
        public long deadBy() {
            return lock.deadBy();
        }

        @Override
        public boolean isInterrupted() {
            return lock.isInterrupted();
        }

        @Override
        public void release() {
            lock.release();
        }

        @Override
        public void release(String ending) {
            lock.release(ending);
        }
    }
}

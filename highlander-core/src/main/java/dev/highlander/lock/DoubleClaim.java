package dev.highlander.lock;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * A key that takes two locks: first that of its normal form, then that of the text as written. The claimant sees one hold.
 *
 * <p>Nodes can't deadlock: a node that has only the second lock waits for nothing.
 */
final class DoubleClaim implements Claim, Claimant {
    /** A hold of a service that counts the terms of each key separately. */
    interface Numbered extends Hold {
        /** Raises the token of this term, and so of all later ones. Returns false if the token can't be recorded. */
        boolean raise(long token);
    }

    private final Key key;
    private final Claimant claimant;
    private final BiFunction<Key, Claimant, Claim> service;
    private final CompletableFuture<Claim> claim = new CompletableFuture<>();
    private volatile @Nullable DoubleHold present;
    private volatile boolean withdrawn;

    DoubleClaim(Key key, Claimant claimant, BiFunction<Key, Claimant, Claim> service) {
        this.key = key;
        this.claimant = Objects.requireNonNull(claimant, "claimant");
        this.service = service;
    }

    void begin() {
        claim.complete(service.apply(key.normal(), this));
    }

    @Override
    public void withdraw() {
        withdrawn = true;
        var _ = claim.thenAccept(Claim::withdraw);
        DoubleHold hold = present;
        if (hold != null) {
            hold.releaseUnlessTold();
        }
    }

    @Override
    public void granted(Hold first) {
        DoubleHold hold = new DoubleHold(first);
        present = hold;
        try {
            hold.claim.complete(service.apply(key, hold));
        } catch (IllegalStateException _) { // the service is closed
            hold.release();
        }
        if (withdrawn) {
            hold.releaseUnlessTold();
        }
    }

    @Override
    public void startable(Hold first) {
        Objects.requireNonNull(present).startable(first);
    }

    @Override
    public void lost(Hold first, Loss why) {
        Objects.requireNonNull(present).lost(first, why);
    }

    @Override
    public boolean diesWithProcess() {
        return claimant.diesWithProcess();
    }

    /** Both holds as one, and the claimant of the second. */
    private final class DoubleHold implements Hold, Claimant {
        private final Hold first;
        private final CompletableFuture<Claim> claim = new CompletableFuture<>();
        private volatile @Nullable Hold second; // once this is set, the claimant is notified

        @GuardedBy("this")
        private boolean released;

        // Only the service's thread uses these.
        private int startable;
        private boolean lost;

        DoubleHold(Hold first) {
            this.first = first;
        }

        @Override
        public void granted(Hold hold) {
            synchronized (this) {
                second = released ? null : hold;
            }
            if (second == null) {
                hold.release();
            } else {
                claimant.granted(this);
            }
        }

        @Override
        public void startable(Hold either) {
            startable++;
            if (startable == 2 && !lost) {
                long token = token();
                if (raise(first, token) && raise(second, token)) {
                    claimant.startable(this);
                } else {
                    lost(either, Loss.REVOKED);
                }
            }
        }

        private static boolean raise(@Nullable Hold hold, long token) {
            return !(hold instanceof Numbered numbered) || numbered.raise(token);
        }

        @Override
        public void lost(Hold either, Loss why) {
            if (lost) {
                return;
            }
            lost = true;
            if (second == null) {
                release(); // the claim then waits for the first lock again
            } else {
                claimant.lost(this, why);
            }
        }

        @Override
        public boolean diesWithProcess() {
            return claimant.diesWithProcess();
        }

        @Override
        public Key key() {
            return key;
        }

        @Override
        public long token() {
            return Math.max(first.token(), second().token());
        }

        /** The term before may have taken only one of the locks, so both have to know theirs. */
        @Override
        public OptionalLong previousToken() {
            OptionalLong normal = first.previousToken();
            OptionalLong asWritten = second().previousToken();
            return normal.isPresent() && asWritten.isPresent()
                    ? OptionalLong.of(Math.max(normal.getAsLong(), asWritten.getAsLong()))
                    : OptionalLong.empty();
        }

        @Override
        public boolean hasSeenEndOf(long token) {
            return first.hasSeenEndOf(token) || second().hasSeenEndOf(token);
        }

        @Override
        public long startNotBefore() {
            return Math.max(first.startNotBefore(), second().startNotBefore());
        }

        @Override
        public long deadBy() {
            return Math.min(first.deadBy(), second().deadBy());
        }

        @Override
        public boolean isInterrupted() {
            return first.isInterrupted() || second().isInterrupted();
        }

        private Hold second() {
            return Objects.requireNonNull(second);
        }

        @Override
        public void release() {
            release(false, Hold::release);
        }

        @Override
        public void release(String ending) {
            release(false, hold -> hold.release(ending));
        }

        void releaseUnlessTold() {
            release(true, hold -> hold.release(NOT_STARTED));
        }

        /**
         * Releases the second lock before the first, so that the next node that gets the first lock finds the second
         * lock free.
         */
        private void release(boolean unlessTold, Consumer<Hold> how) {
            Hold told;
            synchronized (this) {
                told = second;
                if (released || (unlessTold && told != null)) {
                    return;
                }
                released = true;
            }
            var _ = claim.thenAccept(Claim::withdraw);
            if (told != null) {
                how.accept(told);
            }
            how.accept(first);
        }
    }
}

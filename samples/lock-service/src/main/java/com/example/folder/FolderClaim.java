package com.example.folder;

import com.example.folder.Contender.Phase;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.spi.ServiceHold;
import java.io.IOException;
import java.util.Optional;

/** Tells one claimant what its {@link Contender} has found. The node's thread calls all methods but {@link #withdraw}. */
final class FolderClaim implements Claim {
    private final Key key;
    private final Claimant claimant;
    private final Contender contender;
    private final Runnable pollSoon;
    private volatile boolean withdrawn;
    private Optional<FolderHold> hold = Optional.empty();

    FolderClaim(Key key, Claimant claimant, Contender contender, Runnable pollSoon) {
        this.key = key;
        this.claimant = claimant;
        this.contender = contender;
        this.pollSoon = pollSoon;
    }

    @Override
    public void withdraw() {
        withdrawn = true;
    }

    void poll() throws IOException {
        if (hold.isPresent() && hold.get().isReleased()) {
            hold = Optional.empty();
            contender.release();
            return; // Gives other claims their turn.
        }
        if (isOver()) {
            return;
        }
        Phase before = contender.phase();
        contender.poll();
        Phase now = contender.phase();
        if (hold.isEmpty() && now != Phase.WAITING) {
            if (withdrawn) {
                contender.release();
                return;
            }
            hold = Optional.of(new FolderHold());
            hold.get().tellGranted();
        }
        if (now != before && now == Phase.HOLDING) {
            hold.orElseThrow().tellStartable(contender.token());
        } else if (now != before && now == Phase.LOST) {
            hold.orElseThrow().tellLost(Loss.REVOKED);
        }
    }

    /** A hold outlasts the withdrawal of its claim. */
    boolean isOver() {
        return withdrawn && hold.isEmpty();
    }

    Optional<Key> heldKey() {
        return hold.filter(held -> !held.isReleased()).map(Hold::key);
    }

    private final class FolderHold extends ServiceHold {
        private final long startAt = contender.startAt();

        FolderHold() {
            super(key, claimant);
        }

        @Override
        public long startNotBefore() {
            return startAt;
        }

        @Override
        public long deadBy() {
            return contender.trust().deadBy();
        }

        @Override
        protected void giveBack(String ending) {
            pollSoon.run();
        }
    }
}

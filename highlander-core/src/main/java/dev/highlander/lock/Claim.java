package dev.highlander.lock;

/** A claimant's place in the queue for a key. */
public interface Claim {
    /**
     * Leaves the queue. Idempotent. May be called from any thread, and returns at once.
     *
     * <p>If the claimant was notified of a grant, the key stays granted until the hold is released. Otherwise the hold
     * is released without notifying the claimant.
     */
    void withdraw();
}

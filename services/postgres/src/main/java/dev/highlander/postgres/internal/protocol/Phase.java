package dev.highlander.postgres.internal.protocol;

/**
 * The steps of a lock that this session has taken, from the grant to the unlock, in this order. An interrupted hold goes through
 * them again, without a settle and without a new token.
 */
public enum Phase {
    /** The server has granted the lock. Messages from before the grant may still arrive. */
    GRANTED,
    /** The messages don't prove that every earlier child has stopped. The ledger may prove it. */
    HEARD,
    /** The ledger is being read. */
    READING,
    /** The hold waits until no earlier child can still run. */
    SETTLING,
    /** The request for a token is under way. */
    BEGINNING,
    /** The term has its token, and has not been announced yet. */
    BEGUN,
    /** The request that sends {@code run} is under way. */
    ANNOUNCING,
    /** The child may run. */
    STARTABLE,
    /**
     * The lock is being released, and any child has stopped. If a term has begun, the unlock statement also sends {@code clean}.
     */
    UNLOCKING,
    /** The hold is lost, but this session has the lock. It unlocks when the claimant has released the hold. */
    FORFEITED,
    /** The session has ended, and the child goes on. The next session tries the lock. */
    INTERRUPTED,
    /** The session has ended. The hold only waits for its claimant to release it. */
    GONE;

    boolean hasLock() {
        return this != INTERRUPTED && this != GONE;
    }
}

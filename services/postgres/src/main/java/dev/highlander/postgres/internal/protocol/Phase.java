package dev.highlander.postgres.internal.protocol;

/** The steps of a lock that this session has taken, from the grant to the unlock, in this order. */
public enum Phase {
    /** The server has granted it. Messages from before the grant may still arrive. */
    GRANTED,
    /** The messages don't prove that every earlier child has stopped. The ledger may prove it. */
    HEARD,
    /** The ledger is read. */
    READING,
    /** It waits until no earlier child can still run. */
    SETTLING,
    /** A token is asked for. */
    BEGINNING,
    /** It has its token, and nobody has been told. */
    BEGUN,
    /** {@code run} is sent. */
    ANNOUNCING,
    /** The child may run. */
    STARTABLE,
    /** It is given back. If its term has begun, the child has stopped, and the same statement says {@code clean}. */
    UNLOCKING,
    /** Its session is over; it only waits for its claimant to give it up. */
    GONE
}

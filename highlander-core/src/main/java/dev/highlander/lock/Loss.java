package dev.highlander.lock;

/** The reason why a hold was lost. */
public enum Loss {
    /** The lock service is unreachable, or this node's session with it has ended. */
    DISCONNECTED,
    /** No check was confirmed within the lease. */
    EXPIRED,
    /** Another node held the key as well, and won. */
    CONFLICT,
    /** Too few nodes can be reached. */
    QUORUM,
    /** The lock service says that this node does not hold the key. */
    REVOKED
}

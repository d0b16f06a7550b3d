package dev.highlander;

/** The reason why a singleton changed its state. */
public enum Reason {
    /** The key was granted. */
    GRANTED,
    /** No earlier holder's child runs any more. */
    SETTLED,
    /** The child was started. */
    STARTED,
    /** The child could not be started. */
    START_FAILED,
    /** The child ended by itself, with nothing wrong. */
    COMPLETED,
    /** The child ended by itself with an error, or can't be supervised and is killed. */
    FAILED,
    /** The child was expected to report progress, and reported none for too long. */
    NO_PROGRESS,
    /**
     * The child kept ending on this node. The node stands aside so that another can try, or gives up if it has stood
     * aside before.
     */
    CRASH_LOOP,
    /** The child has ended as it was asked to. Also begins the orderly stop of a term whose runs have outlasted its lock. */
    STOPPED,
    /** The child has ignored its kill. */
    IGNORED_KILL,
    /** The lock service was unreachable. */
    DISCONNECTED,
    /** No check was confirmed in time. */
    EXPIRED,
    /** Another node held the key as well, and won. */
    CONFLICT,
    /** Too few nodes could be reached. */
    QUORUM,
    /** The lock service took the key away. */
    REVOKED,
    /** This node was asked to stand aside. */
    STEPPED_DOWN,
    /** The singleton was closed. */
    CLOSED
}

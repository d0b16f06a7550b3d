package dev.highlander.postgres.internal.protocol;

import java.util.Map;
import java.util.Set;

/** The reply to a request. An error or a warning is not a reply, and ends the session. */
public sealed interface Reply {
    /**
     * Answers a try with the granted locks.
     *
     * @param primary false on a server in recovery, whose locks are worthless
     * @param barrier the number of the last barrier that this session has sent
     */
    record Acquired(Set<LockId> locks, boolean primary, long barrier) implements Reply {}

    /** Answers a begin with the token of each lock that this session holds. */
    record Began(Map<LockId, Long> tokens) implements Reply {}

    /** Answers a begin, or the run of an interrupted hold: nothing was done, because another lock service holds the keys of these locks. */
    record HeldElsewhere(Set<LockId> locks) implements Reply {}

    /** Answers a run, a clean or an unlock with the locks for which it was done. */
    record Applied(Set<LockId> locks) implements Reply {}

    /** Answers a read with the rows of the ledger. */
    record Read(LedgerView ledger) implements Reply {}

    /**
     * The server did nothing, because a resource such as its lock table is exhausted, or a wait for a lock timed out. Tries,
     * cleans, unlocks and checks without a message never get this reply.
     */
    record NotNow() implements Reply {}

    /**
     * Answers a beat, an ask, a back or an open with whether all is well. A read on a server in recovery gets it too.
     *
     * @param hasRoom whether a beat has found the namespace small enough, and the server empty enough, for announced checks
     */
    record Checked(boolean good, boolean hasRoom) implements Reply {
        public Checked(boolean good) {
            this(good, false);
        }
    }
}

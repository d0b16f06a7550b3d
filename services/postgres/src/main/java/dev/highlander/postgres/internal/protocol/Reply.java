package dev.highlander.postgres.internal.protocol;

import java.util.Map;
import java.util.Set;

/** The reply to a request. An error or a warning is no reply, and ends the session. */
public sealed interface Reply {
    /**
     * To a try: the locks that were got.
     *
     * @param primary false on a server in recovery, whose locks are worthless
     * @param mark the number of the last {@code mark} that this session has said
     */
    record Got(Set<LockId> locks, boolean primary, long mark) implements Reply {}

    /** To a begin: the token of each lock that this session holds. */
    record Began(Map<LockId, Long> tokens) implements Reply {}

    /** To a begin: no term has begun, because another lock service holds the keys of these locks. */
    record HeldElsewhere(Set<LockId> locks) implements Reply {}

    /** To a run, a clean or an unlock: the locks for which it was done. */
    record Did(Set<LockId> locks) implements Reply {}

    /** To a read: what the ledger says. */
    record Read(LedgerView ledger) implements Reply {}

    /**
     * To all but a try, a beat, a clean and an unlock: the server has done nothing, because it has no room or a lock is in
     * the way.
     */
    record NotNow() implements Reply {}

    /** To a beat, an ask or an open, or to a read on a server in recovery: whether all is as it should be. */
    record Checked(boolean good) implements Reply {}
}

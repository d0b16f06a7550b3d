package dev.highlander.postgres.internal.protocol;

/**
 * The steps of a hold. The labels are requests, which {@link PostgresProtocol} sends, and the events that it gets.
 *
 * <pre>{@code
 *                       Try succeeds
 *                            |
 *                            v   barrier, and the ledger has to be read         Read
 *        +--------------> GRANTED ------------------------------------> HEARD -------> READING
 *        |                   | barrier                                                    | reply
 *        |                   v                                                            |
 *        |                SETTLING  <-----------------------------------------------------+
 *        |                   | IssueTokens, once no earlier child can run
 *        |                   v
 *        |                BEGINNING
 *        |                   | reply, with the token
 *   Try succeeds             v
 *   in the next            BEGUN    <---- a take-back comes here instead of to SETTLING, and keeps its token
 *   session                  | AnnounceTerms
 *        |                   v
 *        |                ANNOUNCING
 *        |                   | reply: the child may start
 *        |    session ends   v        Clean, after the release            reply
 *   INTERRUPTED <-------- STARTABLE ---------------------------> UNLOCKING -----> no hold
 * }</pre>
 *
 * <p>A hold leaves this path in four ways:
 *
 * <ul>
 *   <li>It is <em>given up</em>, because its claimant releases it or no longer wants the key. Once no request is under way for it, it goes
 *       to UNLOCKING: by {@code Clean} from BEGUN or STARTABLE, and otherwise by {@code Unlock}. Without a lock it simply ends.
 *   <li>It is <em>lost</em>, for example because a take-back is too late. It goes to FORFEITED if the session has the lock, and otherwise
 *       to GONE. It stays there until its claimant has stopped any child and releases it. A late grant turns GONE into FORFEITED.
 *       A lost hold never sends {@code clean}, because a later term may have begun meanwhile.
 *   <li>Its session ends. A hold whose child runs goes to INTERRUPTED, even in the middle of a take-back. Any other hold is lost. So are
 *       all holds if this node distrusts the session, and those whose claim takes no key back.
 *   <li>The server refuses a request for now. READING, BEGINNING and ANNOUNCING then go back one step.
 * </ul>
 *
 * <p>A hold is <em>unconfirmed</em> from INTERRUPTED until its first check in STARTABLE. Meanwhile its child runs on the old deadline.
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
     * The lock is being released, and any child has stopped.
     */
    UNLOCKING,
    /** The hold is lost, but this session has the lock. It unlocks when the claimant has released the hold. */
    FORFEITED,
    /** The session has ended, and the child goes on. The next session tries the lock. */
    INTERRUPTED,
    /** The hold is lost, and has no lock. It only waits for its claimant to release it. */
    GONE;

    boolean hasLock() {
        return this != INTERRUPTED && this != GONE;
    }
}

package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.LedgerTerm.Outcome;
import dev.highlander.postgres.internal.protocol.LastHeard.Said;
import dev.highlander.spi.Sent;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The safety rules of locks on Postgres, numbered as in {@code proof/spec/README.md}. The rules also rely on the order of the
 * {@linkplain Phase phases}, on the conditions of the statements in {@code Sql} and {@code LedgerSql}, and on
 * {@code Admission}.
 *
 * <p>Each method depends on its arguments alone. Tests override one at a time, and the simulation or the exploration must
 * then find two running copies. Some parameters exist only for these mutants.
 */
public class PostgresRules {
    /** Rule 1: a grant is checked for evidence only after this session has received the barrier that it sent with the grant. */
    boolean isOwnBarrier(int sender, int ownBackend) {
        return sender == ownBackend;
    }

    /** Rule 1: every {@code run} counts. After a {@code run}, only the {@code clean} of the same term counts. */
    boolean replaces(@Nullable Said last, Said next) {
        return !next.clean()
                || last == null
                || last.clean()
                || (last.backend() == next.backend() && last.token() == next.token());
    }

    /** Rule 1: there is evidence if the last message about the lock before the barrier is {@code clean}. */
    boolean isEvidence(@Nullable Said last) {
        return last != null && last.clean();
    }

    /** Rule 1: evidence ends with its session, because this node misses all messages between two sessions. */
    boolean evidenceOutlivesSession() {
        return false;
    }

    /**
     * Rules 2 and 5: a term begins at once if every earlier child is proven to be down, and otherwise after a settle.
     *
     * @param earlier the longest lease that an earlier child may have
     */
    long startNotBefore(boolean proven, Lease earlier, long settlesFrom, long now) {
        return proven ? now : settlesFrom + earlier.settle();
    }

    /** Rule 3: only a term that has begun sends {@code clean}. A hold that is given up earlier, or lost, is only unlocked. */
    boolean saysClean(Phase phase) {
        return phase == Phase.BEGUN || phase == Phase.STARTABLE;
    }

    /** Rule 4: a statement acts only on locks that this session holds. A lock that is missing from the reply is lost. */
    boolean holdsAll(Collection<LockId> asked, Set<LockId> done) {
        return done.containsAll(asked);
    }

    /** Rule 5: the settle counts from the receipt of the grant, because the node can't know when the server granted the lock. */
    long settlesFrom(Sent sent, long receivedAt) {
        return receivedAt;
    }

    /** Rule 6: trust counts from the sending of a try or a check, because the node can't know when the server executed it. */
    Sent trustedFrom(Sent sent, long receivedAt) {
        return sent;
    }

    /** Rule 6: a check extends trust only if the server is a primary and shows exactly the locks of this session. */
    boolean confirms(Reply.Checked check) {
        return check.good();
    }

    /**
     * Rule 7: returns the longest lease that an earlier child may still have, or empty if all of them are down.
     *
     * <p>A row counts only if it was written in the server's present history, because a promotion may have lost later
     * rows. A missing row counts only once the namespace is open.
     */
    Optional<Lease> leaseLeft(LedgerView ledger, LockId lock, Lease own) {
        Optional<Lease> longest = Optional.of(own.nanos() > ledger.ceiling().nanos() ? own : ledger.ceiling());
        LedgerRow row = ledger.last().get(lock);
        if (row == null) {
            return ledger.present().equals(ledger.open()) ? Optional.empty() : longest;
        }
        if (!ledger.present().equals(row.written())) {
            return longest;
        }
        return switch (row.end()) {
            case CLEAN -> Optional.empty();
            case HELD -> Optional.of(row.lease());
            case LOST -> longest;
        };
    }

    /**
     * Rule 7: a session opens its namespace after a settle of the longest lease. By then, no child still runs that was
     * started without the ledger or in an earlier history of the server.
     */
    long opensAt(Lease ceiling, long connectedAt) {
        return connectedAt + ceiling.settle();
    }

    /**
     * Returns the token of the term before a grant, or 0. Every term sends {@code run} before its child starts, so no child has
     * started since the last message before the barrier.
     */
    long previous(@Nullable Said last) {
        return last == null ? 0 : last.token();
    }

    /** The same by the ledger. After a promotion or a restore, later rows may be missing. A restored row counts as lost. */
    long previous(LedgerView ledger, LockId lock) {
        LedgerRow row = ledger.last().get(lock);
        return row == null || row.end() == Outcome.LOST || !ledger.present().equals(row.written()) ? 0 : row.token();
    }

    /**
     * Returns the token of a term whose child is proven to be down by the last message before the barrier, or 0. A settle proves nothing
     * here, because a run that has reserved its key outlasts it.
     */
    long ended(@Nullable Said last) {
        return last != null && last.clean() ? last.token() : 0;
    }

    /** The same by the ledger. Only the holder writes a clean end. A successor marks a term as lost, although its child may still run. */
    long ended(LedgerView ledger, LockId lock) {
        LedgerRow row = ledger.last().get(lock);
        return row != null && row.end() == Outcome.CLEAN ? row.token() : 0;
    }

    /** Rule 8: a certificate ends a settle only if the dead run was the lock's last one at the barrier, and still is. */
    boolean endsSettle(
            ProcessInstanceId dead, @Nullable ProcessInstanceId lastAtBarrier, @Nullable ProcessInstanceId last) {
        return dead.equals(lastAtBarrier) && dead.equals(last);
    }

    /** Rule 9: without a ledger, each node settles for its own lease. So all nodes need the same one. */
    boolean toleratesLease(long otherMillis, Lease own, boolean keepsLedger) {
        return keepsLedger || otherMillis == own.length().toMillis();
    }

    /**
     * Rule 9: a node that has seen a longer lease begins no term until its session has lasted for that lease's settle. The other
     * node's child outlasts its session, but that node can't return while this one is connected.
     */
    long beginsAt(Lease longestSeen, long connectedAt) {
        return connectedAt + longestSeen.settle();
    }

    /**
     * Rule 10: if the last term before the barrier still announced its checks, the settle counts from the receipt of the last
     * announcement. No confirmed check of that term was sent later.
     */
    long settlesFrom(@Nullable Said last, long granted) {
        HeardBeats.Series beats = last == null ? null : last.beats();
        return beats == null || beats.isOver ? granted : Math.min(granted, beats.heardAt);
    }

    /** Rule 11: a key is taken back only if the ledger's last row is that of its term, without an end. */
    boolean keepsTerm(@Nullable LedgerRow last, long token) {
        return last != null && last.token() == token && last.end() == Outcome.HELD;
    }

    /** Rule 11: a check extends an interrupted hold only if it was sent after the reply to the second {@code run}. */
    boolean isConfirmedBy(Phase atCheck) {
        return atCheck == Phase.STARTABLE;
    }

    /** Rule 11: an interrupted hold ends with the guard that it has named, because standbys may start on that guard's death. */
    boolean isStillGuarded(@Nullable Announcement named, @Nullable Announcement present) {
        return named == null || named.equals(present);
    }
}

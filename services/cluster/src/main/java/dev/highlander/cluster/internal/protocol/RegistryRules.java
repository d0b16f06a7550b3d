package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The safety rules of {@link Registry}, with their numbers in {@code proof/spec}. Each depends on its arguments alone. Times
 * are in nanoseconds.
 *
 * <p>Tests override one rule at a time. The simulation or the exploration must then find two running copies. Some
 * parameters exist only for these mutants.
 */
class RegistryRules {
    static final long NEVER = Long.MAX_VALUE;

    // With a quorum.

    /**
     * Rule 1: two quorums must share a member, so a view with too many members grants nothing. This rule reveals a wrong quorum
     * early. It can't exclude two holders, since each side of a split may have few enough members.
     */
    boolean isTooLarge(int members, int maxMembers) {
        return members > maxMembers;
    }

    /** Rule 4: the settle begins when a quorum has reported. Members that have not reported do not count. */
    long quorateAt(Collection<Long> holdersKnownSince, int quorum, int members, long installedAt) {
        return holdersKnownSince.stream().sorted().skip(quorum - 1L).findFirst().orElse(NEVER);
    }

    /**
     * Rule 6: a key that no member reports is granted one settle after a quorum has reported. By then the lease of an unknown
     * holder has ended.
     */
    long settledAt(long quorateAt, long settle, long installedAt) {
        return quorateAt == NEVER ? NEVER : quorateAt + settle;
    }

    /**
     * Rule 6: the settle is skipped if no holder can be unknown. A reporter must know of an open view, and all possible holders
     * that the reporters name must have reported too.
     */
    boolean isEveryHolderKnown(Collection<PossibleHolders> reported, Set<Peer> reporters) {
        return reported.stream().anyMatch(PossibleHolders::sinceOpenView)
                && reported.stream().allMatch(each -> reporters.containsAll(each.members()));
    }

    /**
     * Rule 6: the settle continues only in the next view by number. After a gap in the numbers, a member may have been in
     * another view meanwhile.
     */
    boolean continuesSettle(ViewId previous, ViewId next) {
        return next.number() == previous.number() + 1;
    }

    /**
     * Rule 6: the settle restarts if a holder of the previous view has not reported in this one. Its child may still run.
     */
    boolean isHolderMissing(Set<Peer> previousHolders, Set<Peer> reporters) {
        return !reporters.containsAll(previousHolders);
    }

    /** Rule 6: a member whose report comes after the end of its view counts as a holder of that view if it names a term. */
    boolean isHolder(List<ReportedTerm> reportedLate) {
        return !reportedLate.isEmpty();
    }

    /** Rule 8: two holders with a quorum are a bug, and the registry can't tell which holder is right. Both are stopped. */
    boolean letsOneOfTwoContinue(boolean hasQuorum) {
        return !hasQuorum;
    }

    // Without a quorum.

    /** Whether all members have reported. Keys are granted then, or after a settle. */
    boolean isComplete(int reporters, int members) {
        return reporters >= members;
    }

    /** A node that has met no other node waits for other nodes before it grants itself anything. */
    long grantsFrom(long mayGrantAloneFrom, long installedAt) {
        return mayGrantAloneFrom;
    }

    // Always.

    /** A running child that its member reports keeps its key. */
    List<ReportedTerm> kept(List<ReportedTerm> reported) {
        return reported;
    }

    /** A report does not take back a grant that its member had not yet received. */
    boolean isUnderWay(long grants, long received) {
        return grants > received;
    }
}

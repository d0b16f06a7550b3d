package dev.highlander.cluster.internal.protocol;

import dev.highlander.lock.Lease;

/**
 * The settings that all members of a cluster share.
 *
 * @param quorum the number of members that a grant requires; zero without a quorum
 * @param discoveryNanos how long a node that has met no other waits before it grants itself anything
 */
public record ClusterSettings(Lease lease, int quorum, long discoveryNanos) {
    public boolean hasQuorum() {
        return quorum > 0;
    }

    /** The largest number of members among which any two quorums overlap. */
    int maxMembers() {
        return hasQuorum() ? 2 * quorum - 1 : Integer.MAX_VALUE;
    }

    /** The time from one answered report to the next. */
    long recheckNanos() {
        return lease.nanos();
    }
}

package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.RegistryRules.NEVER;

/**
 * Decides when a node that has met no other may grant itself keys. Nodes that start together must find each other before one of
 * them grants a key.
 */
final class LoneStart {
    /** How long a node waits to be listed. This is longer than name servers usually cache an answer. */
    static final long UNLISTED_NANOS = 60_000_000_000L;

    private final long discoveryNanos;
    private final boolean usesNames;
    private long startedAt;
    private boolean metOthers;
    /** The time at which the DNS names first had this node's address. */
    private long listedAt;

    /** Other nodes are probably there until this time, although this node has not met them. */
    private long searchesUntil = Long.MIN_VALUE;

    /** {@code usesNames} tells whether nodes find each other by DNS names that list all of them. */
    LoneStart(long discoveryNanos, boolean usesNames, long startedAt) {
        this.discoveryNanos = discoveryNanos;
        this.usesNames = usesNames;
        this.startedAt = startedAt;
        this.listedAt = usesNames ? NEVER : startedAt;
    }

    void joined(long now) {
        startedAt = Math.max(startedAt, now); // No other node could answer before the join.
    }

    void installed(ClusterView view) {
        if (view.size() > 1) {
            metOthers = true;
            searchesUntil = Long.MIN_VALUE;
        }
    }

    void left() {
        metOthers = false;
        listedAt = usesNames ? NEVER : startedAt;
    }

    /** Other nodes are there, but have another secret. The delay gives an operator time to correct the secret. */
    void wrongSecretHeard(long now) {
        searchesUntil = Math.max(searchesUntil, now + discoveryNanos);
    }

    /** This node was frozen. Other nodes may run its keys in a cluster of their own, so it waits for a merge. */
    void thawed(long now) {
        searchesUntil = now + 2 * discoveryNanos;
    }

    /**
     * Records that the DNS names have addresses. {@code own} tells whether this node's address is among them.
     *
     * <p>If two nodes start together, the node that is listed later finds the other. So a node that is not listed can't know
     * that it is alone. After {@link #UNLISTED_NANOS}, it assumes that the names will never list it, as when they lead to a
     * gateway.
     */
    void listed(boolean own, long now) {
        if (isUnlisted() && (own || now - startedAt >= UNLISTED_NANOS)) {
            listedAt = now;
        }
    }

    boolean isUnlisted() {
        return listedAt == NEVER;
    }

    boolean hasMetOthers() {
        return metOthers;
    }

    /**
     * Returns the time from which this node may grant itself keys. That time is past if it has met others and was not frozen
     * since.
     */
    long endsAt() {
        if (metOthers) {
            return searchesUntil;
        }
        if (isUnlisted()) {
            return NEVER;
        }
        // A node that finds the others late is a cluster of its own by then. Merging takes longer than joining.
        long foundBy = listedAt > startedAt ? listedAt + 2 * discoveryNanos : startedAt + discoveryNanos;
        return Math.max(searchesUntil, foundBy);
    }
}

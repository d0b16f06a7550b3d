package dev.highlander.cluster;

import dev.highlander.cluster.ClusterMessage.Who;

/** The safety rules that a node follows: the real ones, or a mutant of them. */
record Rules(MemberRules member, RegistryRules registry) {
    static final Rules REAL = new Rules(new MemberRules(), new RegistryRules());

    ClusterProtocol protocol(ClusterSettings settings, Who who, long startedAt) {
        return new ClusterProtocol(settings, who, ConflictResolver.oldestTerm(), startedAt, false, member, registry);
    }
}

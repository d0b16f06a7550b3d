package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.ConflictResolver;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import org.jspecify.annotations.Nullable;

/** The safety rules that a node follows: the real ones, or a mutant of them. */
record Rules(MemberRules member, RegistryRules registry) {
    static final Rules REAL = new Rules(new MemberRules(), new RegistryRules());

    ClusterProtocol protocol(ClusterSettings settings, Who who, long startedAt) {
        return protocol(settings, who, startedAt, null);
    }

    ClusterProtocol protocol(
            ClusterSettings settings, Who who, long startedAt, @Nullable PreviousTokens previousTokens) {
        return new ClusterProtocol(
                settings, who, ConflictResolver.oldestTerm(), startedAt, false, previousTokens, member, registry);
    }
}

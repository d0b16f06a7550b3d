package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.Contender;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import java.util.List;
import java.util.Optional;

/**
 * A member's answer to a status question: its own terms, and the keys for which it waits.
 *
 * @param known all holders, if this member keeps the registry. The list stands in for members that do not answer.
 */
public record MemberStatus(Who who, List<ReportedTerm> terms, List<ClusterKey> wants, Optional<List<Known>> known) {
    public record Known(ClusterKey key, Contender holder) {}
}

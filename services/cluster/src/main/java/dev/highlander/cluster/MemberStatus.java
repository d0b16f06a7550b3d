package dev.highlander.cluster;

import dev.highlander.cluster.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.ClusterMessage.Who;
import java.util.List;
import java.util.Optional;

/**
 * A member's answer to a status question: its own terms, and the keys for which it waits.
 *
 * @param known all holders, if this member keeps the registry. The list stands in for members that do not answer.
 */
record MemberStatus(Who who, List<ReportedTerm> terms, List<ClusterKey> wants, Optional<List<Known>> known) {
    record Known(ClusterKey key, Contender holder) {}
}

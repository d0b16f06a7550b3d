package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.Contender;
import dev.highlander.cluster.Overlap;
import dev.highlander.lock.Loss;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A message between members. All but {@link Overlapped}, {@link Goodbye} and {@link Said} are void in any view but the one
 * they name.
 */
public sealed interface ClusterMessage {
    ViewId view();

    // To the coordinator.

    /**
     * Everything that a member holds and wants. A member sends it when it has installed a view, and repeats it from time to time
     * in case a message got lost.
     *
     * @param number rises with each report in this view
     * @param receivedGrants the number of the last {@link Grants} that the member received
     * @param highest the highest token that the sender knows of, as in all messages
     * @param possibleHolders the members that may hold a key from an earlier view
     */
    record Report(
            ViewId view,
            long number,
            long receivedGrants,
            Who who,
            long highest,
            PossibleHolders possibleHolders,
            List<ReportedTerm> terms,
            List<ClusterKey> wants)
            implements ClusterMessage {}

    /** Changes since the last report. They apply in the order of the fields. */
    record Change(ViewId view, List<Term> releases, List<ClusterKey> unwants, List<ClusterKey> wants, long highest)
            implements ClusterMessage {}

    /** Asks who holds a key. */
    record Ask(ViewId view, long question, ClusterKey key) implements ClusterMessage {}

    // From the coordinator.

    /**
     * Grants keys to the receiver.
     *
     * @param number rises with each message of grants in this view to this receiver
     */
    record Grants(ViewId view, long number, List<Term> terms) implements ClusterMessage {}

    /**
     * Answers a report.
     *
     * @param terms the reported terms that continue
     * @param open whether the registry is open, and so knows every holder of earlier views
     */
    record Confirms(ViewId view, long report, List<Term> terms, long highest, boolean open) implements ClusterMessage {}

    /** Ends terms. */
    record Revokes(ViewId view, List<Revoked> terms) implements ClusterMessage {}

    /** The receiver has other settings than the coordinator, and is granted nothing. */
    record Refuses(ViewId view, Who who) implements ClusterMessage {}

    record Told(ViewId view, long question, Optional<Contender> holder) implements ClusterMessage {}

    // Between any two members.

    /** Asks for an acknowledgement, which extends the sender's holds. A cluster without a quorum sends no beats. */
    record Beat(ViewId view, long number, long highest) implements ClusterMessage {}

    record Ack(ViewId view, long number, long highest) implements ClusterMessage {}

    /** Tells the winner of a conflict that the loser's child has stopped. */
    record Overlapped(ViewId view, Overlap overlap) implements ClusterMessage {}

    /** The last message of a member. The member runs nothing any more. */
    record Goodbye(ViewId view, PossibleHolders possibleHolders) implements ClusterMessage {}

    /**
     * A text of {@link dev.highlander.lock.Messages}. Send it only by {@link Mailbox}, which knows who can read it.
     */
    record Said(ViewId view, String namespace, String text) implements ClusterMessage {}

    // Parts of messages.

    /**
     * A node and its settings, which have to be the same on all members.
     *
     * @param quorum zero for none
     */
    record Who(String node, UUID run, long leaseMillis, int quorum) {}

    /**
     * The members that may hold a key because the sender acknowledged their beats.
     *
     * @param sinceOpenView whether the sender knows of an open view, and lists all members since that view. Otherwise the
     *     sender lists all members since its own start.
     */
    record PossibleHolders(boolean sinceOpenView, List<Peer> members) {
        static final PossibleHolders NONE = new PossibleHolders(false, List.of());
    }

    record Term(ClusterKey key, long token) {}

    /** A term as its member reports it. {@code sinceMicros} is the time of the grant, in microseconds since 1970. */
    record ReportedTerm(ClusterKey key, long token, long sinceMicros, Stage stage) {}

    /** The progress of a term. */
    enum Stage {
        /** The key is granted, and no child runs yet. */
        STARTING,
        RUNNING,
        /** The key is lost, and the child may still run. */
        ENDING
    }

    /** A term that has to end. {@code winner} is the term that continues instead. */
    record Revoked(ClusterKey key, long token, Loss why, Optional<Rival> winner) {}

    record Rival(Peer peer, Contender contender) {}
}

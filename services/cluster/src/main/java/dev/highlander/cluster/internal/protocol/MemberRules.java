package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.spi.Moment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The safety rules of {@link Member}, with their numbers in {@code proof/spec}. Each depends on its arguments alone.
 *
 * <p>Tests override one rule at a time. The simulation or the exploration must then find two running copies. Some
 * parameters exist only for these mutants.
 */
class MemberRules {
    /** Rule 2: a member acknowledges a beat only while both sides have the same view installed. */
    boolean acknowledges(ViewId beat, @Nullable ViewId installed) {
        return beat.equals(installed);
    }

    /** Rule 3: a round is complete when a quorum has acknowledged it, the sender included. */
    boolean isComplete(int acknowledgements, int quorum, int members) {
        return acknowledgements >= Math.max(1, quorum);
    }

    /** Rule 3: a lease counts from the moment at which its beat was sent. */
    Moment trustFrom(Moment sent, Moment acknowledged) {
        return sent;
    }

    /** Rule 3: a grant alone does not permit a start. The child waits for a complete round. */
    boolean startsAtGrant() {
        return false;
    }

    /** Rules 3 and 5: a round extends a hold only if its beat was sent after the grant or confirmation in this view. */
    boolean extendsHold(ViewId confirmedIn, @Nullable ViewId installed, long beat, long firstBeat) {
        return confirmedIn.equals(installed) && beat >= firstBeat;
    }

    /** Rule 5: after a view change, a member sends no beats until the coordinator has confirmed a hold. */
    boolean beatsUnconfirmed() {
        return false;
    }

    /** Rule 5: a grant under which no child runs ends with its view, so that no confirmation can permit a start. */
    boolean outlivesView(Stage stage) {
        return stage != Stage.STARTING;
    }

    /**
     * Rule 5: a member reports the true stage of a grant under which no child runs, so the registry does not confirm that grant.
     */
    Stage reported(Stage stage) {
        return stage;
    }

    /** Rule 6: a member reports the members of all its views since the last open one, not only those of the previous view. */
    PossibleHolders possibleHolders(boolean sinceOpenView, List<Peer> members, List<Peer> lastView) {
        return new PossibleHolders(sinceOpenView, members);
    }

    /**
     * Rule 6: after a goodbye, its sender is no longer a possible holder. Members whose beats it may have acknowledged still
     * are.
     */
    List<Peer> keptAfterGoodbye(PossibleHolders ofLeaver) {
        return ofLeaver.members();
    }

    /** How the view of a message relates to the installed one. */
    enum Timing {
        EARLY,
        CURRENT,
        VOID
    }

    /** Rule 7: a message counts only in the view that it names. If that view is not installed yet, the message waits. */
    Timing timing(ClusterMessage message, @Nullable ViewId installed) {
        if (installed == null || message.view().number() > installed.number()) {
            return Timing.EARLY;
        }
        return message.view().equals(installed) ? Timing.CURRENT : Timing.VOID;
    }

    /** Rule 7: grants and confirmations count only from the coordinator of the installed view. */
    boolean obeys(Peer from, Peer coordinator) {
        return from.equals(coordinator);
    }

    /** A hold that the registry revokes ends. Without a quorum, this is how one of two copies stops after a split. */
    boolean stopsWhenRevoked() {
        return true;
    }
}

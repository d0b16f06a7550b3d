package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the members that may hold a key because this node acknowledged their beats.
 *
 * <p>These are all members that have shared a view with this node since the last open view. When a view opens, its registry knows
 * every holder, so earlier members no longer count. A member that said goodbye does not count either.
 */
final class HolderTracker {
    /**
     * Beyond this number, {@link #NOBODY} stands for all further members. That peer never reports, so the registry waits a full
     * settle.
     */
    private static final int MAX_MEMBERS = 1000;

    private static final Peer NOBODY = new Peer(0, 0);

    private final ClusterSettings settings;
    private final MemberRules rules;
    private final Set<Peer> met = new LinkedHashSet<>();
    private final Set<Peer> departed = new HashSet<>();
    /** The possible holders that members named when they left this view. They count even after this view opens. */
    private final Set<Peer> inherited = new LinkedHashSet<>();

    private boolean sinceOpenView;
    private List<Peer> lastView = List.of();
    private PossibleHolders before = PossibleHolders.NONE;

    HolderTracker(ClusterSettings settings, MemberRules rules) {
        this.settings = settings;
        this.rules = rules;
    }

    /** Returns the possible holders at the time when the present view was installed, for use in reports. */
    PossibleHolders beforeThisView() {
        return before;
    }

    /** Returns the present possible holders, for use in a goodbye. */
    PossibleHolders untilNow() {
        return possibleHolders(sinceOpenView, met);
    }

    private PossibleHolders possibleHolders(boolean since, Set<Peer> members) {
        return rules.possibleHolders(since, List.copyOf(members), lastView);
    }

    void installed(ClusterView next) {
        before = untilNow();
        lastView = next.members();
        if (next.size() >= settings.quorum()) {
            met.addAll(met.size() < MAX_MEMBERS ? next.members() : List.of(NOBODY));
            met.removeAll(departed);
        }
        departed.retainAll(next.members());
        inherited.clear();
    }

    void opened(ClusterView present) {
        sinceOpenView = true;
        met.clear();
        met.addAll(present.members());
        met.addAll(inherited);
        met.removeAll(departed);
    }

    /** Stops counting a member that has left. Members whose beats it acknowledged may still run, so they keep counting. */
    void goodbye(Peer from, PossibleHolders ofLeaver) {
        departed.add(from);
        inherited.addAll(rules.keptAfterGoodbye(ofLeaver));
        met.addAll(inherited);
        met.removeAll(departed);
        Set<Peer> members = new LinkedHashSet<>(before.members());
        members.addAll(inherited);
        members.removeAll(departed);
        before = possibleHolders(before.sinceOpenView(), members);
    }

    /** Counts a member again if it sends beats after its goodbye: it has opened a new lock service on the same channel. */
    void weAcknowledged(Peer from) {
        if (departed.remove(from)) {
            met.add(from);
        }
    }
}

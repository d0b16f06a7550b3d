package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when a registry's settle began. The settle continues over successive views of one coordinator. Otherwise each node
 * that joins or crashes would restart it.
 *
 * <p>A member that has reported for each of these views was in no other view between them. So it has acknowledged only members
 * whose holds this node knows. A report proves this even if it arrives after the end of its view.
 */
final class Settle {
    /** A report is ignored if it arrives more than this many views late. */
    private static final int MAX_VIEWS = 8;

    private final RegistryRules rules;
    private final ViewId view;
    private final Map<Peer, Long> reportedAt = new HashMap<>();
    /** The members that may have held a key when this view ended. */
    private final Set<Peer> holders = new HashSet<>();

    private @Nullable Settle previous;

    Settle(RegistryRules rules, ViewId view) {
        this.rules = rules;
        this.view = view;
    }

    /** Continues the settle of the view before this one, which has ended with these holders. */
    void continueFrom(Settle ended, Collection<Peer> itsHolders) {
        if (rules.continuesSettle(ended.view, view)) {
            ended.holders.addAll(itsHolders);
            previous = ended;
            keepViews(MAX_VIEWS);
        }
    }

    private void keepViews(int count) {
        if (count == 0) {
            reportedAt.putAll(holdersKnownSince());
            previous = null;
        } else if (previous != null) {
            previous.keepViews(count - 1);
        }
    }

    void reported(Peer from, long now) {
        reportedAt.putIfAbsent(from, now);
    }

    /** Records a report for an earlier view, whose registry never saw the terms in it. */
    void reportedLate(Peer from, Report report, long now) {
        for (Settle earlier = previous; earlier != null; earlier = earlier.previous) {
            if (earlier.view.equals(report.view())) {
                earlier.reported(from, now);
                if (rules.isHolder(report.terms())) {
                    earlier.holders.add(from);
                }
            }
        }
    }

    /** Returns for each reporter the time since which it has acknowledged only members whose holds this node knows. */
    Map<Peer, Long> holdersKnownSince() {
        Map<Peer, Long> since = new HashMap<>(reportedAt);
        if (previous != null && !rules.isHolderMissing(previous.holders, reportedAt.keySet())) {
            previous.holdersKnownSince().forEach(since::replace);
        }
        return since;
    }
}

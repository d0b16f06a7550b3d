package dev.highlander.guide;

import dev.highlander.cluster.ClusterLocks;
import dev.highlander.lock.Subscription;

class Overlaps {
    static Subscription print(ClusterLocks locks) {
        return locks.listenToOverlaps(overlap -> System.out.println(overlap.key() + " ran on "
                + overlap.winner().node() + " and " + overlap.loser().node() + " for " + overlap.length()));
    }
}

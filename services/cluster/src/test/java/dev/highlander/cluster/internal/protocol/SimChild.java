package dev.highlander.cluster.internal.protocol;

import dev.highlander.spi.Moment;

/** A child that runs until its lease ends, unless it is stopped. */
final class SimChild {
    final ClusterKey key;
    final long claim;
    final long hold;
    final long token;
    Moment trust;
    boolean stopping;

    SimChild(ClusterKey key, long claim, long hold, long token, Moment trust) {
        this.key = key;
        this.claim = claim;
        this.hold = hold;
        this.token = token;
        this.trust = trust;
    }
}

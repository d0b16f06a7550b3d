package dev.highlander.cluster.internal.protocol;

import dev.highlander.lock.Loss;

/** Something that happens on a node of a cluster. */
public sealed interface Event {
    /** A claimant claims a key. */
    record Claimed(long claim, ClusterKey key) implements Event {}

    record Withdrawn(long claim) implements Event {}

    /** A claimant releases a hold: no child runs under it any more. {@code isUnused} is true only if none has started. */
    record Released(long hold, boolean isUnused) implements Event {
        Released(long hold) {
            this(hold, false);
        }
    }

    /** A caller on this node wants to know the holder of a key. */
    record Asked(long question, ClusterKey key) implements Event {}

    /** This node has a text for all nodes of a namespace. */
    record Say(String namespace, String text) implements Event {}

    /** The locks are closed. The node leaves the cluster when its last hold is released. */
    record Closed() implements Event {}

    /** This node, {@code self}, has installed a view of which it is a member. */
    record Installed(Peer self, ClusterView view) implements Event {}

    /** The channel to the cluster is closed. */
    record Left(Loss why) implements Event {}

    record Heard(Peer from, ClusterMessage message) implements Event {}

    /** The DNS names of the cluster have addresses. {@code own} tells whether this node's address is among them. */
    record Listed(boolean own) implements Event {}

    /** Other nodes are there, but have another secret, so this node can't read their messages. */
    record WrongSecretHeard() implements Event {}

    /** The time of {@code wakeAt} has come. */
    record Wake() implements Event {}
}

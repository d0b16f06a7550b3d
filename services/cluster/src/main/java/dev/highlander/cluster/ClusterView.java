package dev.highlander.cluster;

import java.util.List;

/** The members that one member currently sees. All members see the same order, and the first member is the coordinator. */
record ClusterView(ViewId id, List<Peer> members) {
    ClusterView {
        members = List.copyOf(members);
        if (members.isEmpty()) {
            throw new IllegalArgumentException("A view needs at least one member.");
        }
    }

    Peer coordinator() {
        return members.get(0);
    }

    int size() {
        return members.size();
    }
}

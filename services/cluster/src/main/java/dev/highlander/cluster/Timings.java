package dev.highlander.cluster;

import java.time.Duration;

/**
 * The settings of JGroups that decide how fast failures are found and splits heal.
 *
 * @param silence how long a member may be silent before it is suspected
 * @param heartbeat the time between two heartbeats
 * @param verify how long a suspect may take to answer
 * @param mergeMin the shortest time between two searches for other views
 * @param mergeMax the longest time between two searches for other views
 * @param join how long a node waits for the answer to a request to join
 */
record Timings(
        Duration silence, Duration heartbeat, Duration verify, Duration mergeMin, Duration mergeMax, Duration join) {
    /** The time within which two sides of a split become one after the network has healed. Both have searched by then. */
    Duration heal() {
        return mergeMax.multipliedBy(13).dividedBy(4);
    }

    /**
     * How long a member waits until others have confirmed a view. After a merge, some never confirm. The waiting member reads no
     * messages, so it notices a failure later.
     */
    Duration installed() {
        return join.dividedBy(2);
    }

    /** How long a node that has found no other node waits for others to find it. */
    Duration discovery() {
        return mergeMax.multipliedBy(2);
    }
}

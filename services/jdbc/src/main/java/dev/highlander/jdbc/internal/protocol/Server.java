package dev.highlander.jdbc.internal.protocol;

/**
 * The facts about the server that a node reads before each life or move.
 *
 * @param incarnation a name of the server that changes with each start and each failover
 * @param settled the incarnation in which some node has completed the first wait, or {@code -}
 * @param longestLease the longest lease that any node may have, in nanoseconds
 * @param incarnationMayReturn whether this incarnation may come back after a failover to another server
 * @param excludesEarlierCopy whether no other process can reach this database, and no node of this process has used an earlier
 *     incarnation
 */
public record Server(
        String incarnation,
        String settled,
        long longestLease,
        boolean incarnationMayReturn,
        boolean excludesEarlierCopy) {}

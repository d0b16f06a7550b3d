package dev.highlander.jdbc.internal.protocol;

/**
 * What a node reads about the server before a run.
 *
 * @param incarnation another one after each start and each failover of the server
 * @param settled the incarnation in which some node has waited long enough, or {@code -}
 * @param longestLease no node may have a longer lease; in nanoseconds
 * @param incarnationMayReturn whether the same one may name the server again after another one took its place
 * @param excludesEarlierCopy whether no other process can reach this database, and no node of this one has used an earlier incarnation
 */
public record Server(
        String incarnation,
        String settled,
        long longestLease,
        boolean incarnationMayReturn,
        boolean excludesEarlierCopy) {}

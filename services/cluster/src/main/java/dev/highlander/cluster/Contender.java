package dev.highlander.cluster;

import dev.highlander.lock.Holder;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * One of several terms of the same key that meet after a split has healed.
 *
 * @param node the name of the node that holds it
 * @param run identifies the process of that node
 * @param token the token of the term. An older term has a smaller token.
 * @param since the time of the grant, by the wall clock of the holder or of the coordinator that granted the key
 */
public record Contender(String node, UUID run, long token, Instant since) {
    Holder holder() {
        return new Holder(node, Optional.empty(), OptionalLong.of(token), Optional.of(since));
    }
}

package dev.highlander.store.internal.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Remembers the leases of the nodes that this node has seen, and computes how long to wait before a silent record may be taken over.
 *
 * <p>This keeps a node with a short lease from taking a key while a holder with a longer lease still runs. Each node's record, its
 * <em>life</em>, states its lease. But a record can be believed only if it is <em>sealed</em>, which means that a hash in it matches its
 * content. A record that was edited, or deleted and created anew, is unsealed. It does not say who held it, so this node must assume the
 * longest lease that any possible holder has.
 *
 * <p>Suppose that A holds a key with a lease of 30 s, and B has a lease of 10 s. A is cut off, and somebody deletes the key's record. B
 * creates it anew. By its own lease, B would take the key after 12.5 s, while A's child may run for 30 s. But B has seen A's life, so it
 * waits 37.5 s.
 *
 * <p>A record <em>stands still</em> once its version has stayed unchanged for the whole wait, counted from when this node first saw that
 * version. These invariants hold, by rule 7 and "Which leases count" in {@code proof/spec/record.md}:
 *
 * <ul>
 *   <li>The wait for a sealed life is 1.25 times the lease in it. The extra quarter allows for clocks that run at different rates.
 *   <li>The wait for an unsealed record is 1.25 times the longest of these: this node's lease, the lease in the record, and the leases that
 *       count in the namespaces that may use the record.
 *   <li>A life's lease counts until a sealed version shows the life as over. If its record vanishes instead, the lease counts for another
 *       1.25 times its length, because the node may not have noticed yet.
 * </ul>
 *
 * <p>This node can't know a lease that it has never seen. If a key and its holder's life are both deleted before this node sees them, two
 * copies can run for up to the difference between the leases.
 */
final class SeenLeases {
    private static final long NEVER = Long.MAX_VALUE;

    private final StoreRules rules;
    private final Map<String, Seen> byLife = new HashMap<>();

    private record Seen(String namespace, long lease, long countsUntil) {}

    SeenLeases(StoreRules rules) {
        this.rules = rules;
    }

    /**
     * Notes a version of a life. It keeps the first namespace and the longest lease that were seen, because a later version may have been
     * edited. A visitor, such as {@code highlander status}, holds no key, so its lease does not count.
     */
    void saw(ParsedRecord life, String namespace) {
        if (life.isOver()) {
            byLife.remove(life.name());
        } else if (!life.isVisitor()) {
            byLife.merge(
                    life.name(),
                    new Seen(namespace, life.lease(), NEVER),
                    (old, next) -> new Seen(old.namespace, Math.max(old.lease, next.lease), NEVER));
        }
    }

    /** Notes that the record of a life is gone. Its children may still run, so its lease counts for 1.25 times its length from now. */
    void vanished(String life, long now) {
        byLife.values().removeIf(seen -> seen.countsUntil <= now);
        byLife.computeIfPresent(
                life, (_, seen) -> new Seen(seen.namespace, seen.lease, now + rules.countsFor(seen.lease)));
    }

    /**
     * Returns when this node may mark a life as over, unless a new version appears first. The lease in an unsealed life can't be believed,
     * because an edit may have shortened it. So the leases of all lives in its namespace count too.
     */
    long stillAt(ParsedRecord life) {
        Seen seen = byLife.get(life.name());
        return life.isSealed()
                ? life.seenAt() + rules.stillAfter(life.lease())
                : stillAt(life, namespace -> seen != null && seen.namespace.equals(namespace));
    }

    /**
     * Returns when this node may replace an unsealed record, unless a new version appears first.
     *
     * @param namespaces tells whether the nodes of a namespace may have used the record
     */
    long stillAt(ParsedRecord record, Predicate<String> namespaces) {
        long until = record.seenAt() + rules.stillAfter(Math.max(rules.lease().nanos(), record.lease()));
        for (Seen seen : byLife.values()) {
            if (namespaces.test(seen.namespace)) {
                until = Math.max(until, Math.min(seen.countsUntil, record.seenAt() + rules.stillAfter(seen.lease)));
            }
        }
        return until;
    }
}

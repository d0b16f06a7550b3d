package dev.highlander.store.internal.protocol;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/** The leases of the lives whose children may still run. A record without a seal may belong to any of them. */
final class SeenLeases {
    private static final long NEVER = Long.MAX_VALUE;

    private final StoreRules rules;
    private final Map<String, Seen> byLife = new HashMap<>();

    private record Seen(String namespace, long lease, long countsUntil) {}

    SeenLeases(StoreRules rules) {
        this.rules = rules;
    }

    /** A life keeps its first namespace and its longest lease, because a later version may have been edited. */
    void saw(Reading life, String namespace) {
        if (life.isOver()) {
            byLife.remove(life.name());
        } else if (!life.isVisitor()) {
            byLife.merge(
                    life.name(),
                    new Seen(namespace, life.lease(), NEVER),
                    (old, next) -> new Seen(old.namespace, Math.max(old.lease, next.lease), NEVER));
        }
    }

    void vanished(String life, long now) {
        byLife.values().removeIf(seen -> seen.countsUntil <= now);
        byLife.computeIfPresent(
                life, (any, seen) -> new Seen(seen.namespace, seen.lease, now + rules.countsFor(seen.lease)));
    }

    /** When a life stands still. An edit may have shortened the lease in an unsealed one. */
    long stillAt(Reading life) {
        Seen seen = byLife.get(life.name());
        return life.isSealed()
                ? life.seenAt() + rules.stillAfter(life.lease())
                : stillAt(life, namespace -> seen != null && seen.namespace.equals(namespace));
    }

    /** When an unsealed record stands still, if only the nodes of these namespaces use it. */
    long stillAt(Reading record, Predicate<String> namespaces) {
        long until = record.seenAt() + rules.stillAfter(Math.max(rules.lease().nanos(), record.lease()));
        for (Seen seen : byLife.values()) {
            if (namespaces.test(seen.namespace)) {
                until = Math.max(until, Math.min(seen.countsUntil, record.seenAt() + rules.stillAfter(seen.lease)));
            }
        }
        return until;
    }
}

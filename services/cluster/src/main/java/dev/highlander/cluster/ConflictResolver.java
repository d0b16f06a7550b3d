package dev.highlander.cluster;

import dev.highlander.lock.Key;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the term that continues when a split has healed and several nodes hold the same key.
 *
 * <p>The coordinator calls it on the lock service's thread, so it has to return at once. Another node may have to decide the
 * same conflict again. So the choice must depend only on the terms, and not on their order.
 */
@FunctionalInterface
public interface ConflictResolver {
    /** Returns one of {@code terms}, of which there are two or more. The others are stopped and wait for the key again. */
    Contender winner(Key key, List<Contender> terms);

    /** The oldest term wins. If two are equally old, the smaller node name decides, then the run id. */
    static ConflictResolver oldestTerm() {
        Comparator<Contender> age = Comparator.comparingLong(Contender::token)
                .thenComparing(Contender::node)
                .thenComparing(Contender::run);
        return (_, terms) -> terms.stream().min(age).orElseThrow();
    }
}

package dev.highlander.internal.placement;

import dev.highlander.supervisor.CheckReturnValue;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The nodes on which a singleton should run.
 *
 * @param isCandidate whether this node may run it
 * @param preferred the names of the nodes that should get the key first
 * @param avoided the names of the nodes that should get the key only if no other node wants it
 * @param isLastResort whether this node claims the key without telling the others, so that none hands it over
 */
public record Placement(
        boolean isCandidate, Collection<String> preferred, Collection<String> avoided, boolean isLastResort) {
    public static final Placement ANYWHERE = new Placement(true, List.of(), List.of(), false);

    public Placement {
        preferred = List.copyOf(new TreeSet<>(preferred)); // sorted, so that equals() ignores their order
        avoided = List.copyOf(new TreeSet<>(avoided));
    }

    /** The placement on the node {@code self}, which should have the key only if no other node wants it. */
    public static Placement lastResort(String self) {
        return new Placement(true, List.of(), List.of(self), true);
    }

    public boolean isAnywhere() {
        return isCandidate && preferred.isEmpty() && avoided.isEmpty();
    }

    @CheckReturnValue
    public Placement candidate(boolean is) {
        return new Placement(is, preferred, avoided, isLastResort);
    }

    @CheckReturnValue
    public Placement preferred(Collection<String> nodes) {
        return new Placement(isCandidate, nodes, avoided, isLastResort);
    }

    @CheckReturnValue
    public Placement avoided(Collection<String> nodes) {
        return new Placement(isCandidate, preferred, nodes, isLastResort);
    }

    /**
     * The rank of the node {@code name}: zero is the best, two the worst. A node that is both preferred and avoided counts as
     * preferred.
     */
    public int rank(String name) {
        int best = preferred.isEmpty() || isAmong(preferred, name) ? 0 : 1;
        return !isAmong(preferred, name) && isAmong(avoided, name) ? best + 1 : best;
    }

    /** A node without a name of its own is called {@code host:pid}. It also goes by the name {@code host}. */
    private static boolean isAmong(Collection<String> names, String node) {
        if (names.isEmpty()) {
            return false; // the usual case, and this is called for each key
        }
        int colon = node.lastIndexOf(':');
        boolean hasPid = colon > 0 && node.substring(colon + 1).chars().allMatch(Character::isDigit);
        return names.contains(node) || (hasPid && names.contains(node.substring(0, colon)));
    }
}

package dev.highlander.internal.placement;

import java.util.Set;

/**
 * Where the jobs of a key keep failing.
 *
 * @param isHere whether one does so in this node's present term
 * @param nodes the nodes on which one did so when they last had the key
 */
public record Failures(boolean isHere, Set<String> nodes) {

    /** Also stands for a key that must not move because of its failures. */
    public static final Failures NONE = new Failures(false, Set.of());
}

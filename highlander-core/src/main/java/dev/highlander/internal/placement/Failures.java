package dev.highlander.internal.placement;

import java.util.Set;

/**
 * The nodes on which a job of a key keeps failing.
 *
 * @param isHere whether a job keeps failing in this node's present term
 * @param nodes the nodes on which a job kept failing when they last had the key
 */
public record Failures(boolean isHere, Set<String> nodes) {

    /** Also stands for a key that must not move because of its failures. */
    public static final Failures NONE = new Failures(false, Set.of());
}

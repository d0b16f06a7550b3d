package dev.highlander.cluster.internal.protocol;

/**
 * Identifies a view. The numbers rise on each member. Two sides of a split may use the same number, so the id includes the
 * creator.
 */
public record ViewId(long number, Peer creator) {}

package dev.highlander.cluster;

/**
 * Identifies a view. The numbers rise on each member. Two sides of a split may use the same number, so the id includes the
 * creator.
 */
record ViewId(long number, Peer creator) {}

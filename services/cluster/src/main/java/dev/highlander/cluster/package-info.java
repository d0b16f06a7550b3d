/**
 * A lock service that needs no server. The nodes find each other, and one of them grants the keys.
 *
 * <p>{@link dev.highlander.cluster.ClusterLocks} is the entry. Inside, the package {@code internal.protocol} decides,
 * {@code ClusterSession} runs the protocol, and {@code Link} connects it to JGroups.
 *
 * <p>The other classes are the format of messages ({@code Wire…}), questions from outside
 * ({@code Status…}), or parts of a JGroups channel, which {@code Stack} puts together.
 *
 * <p>The session has one thread for the protocol, and one that calls claimants and listeners. Messages and views arrive
 * on threads of JGroups. Joining and leaving block, so they have threads of their own.
 */
@NullMarked
package dev.highlander.cluster;

import org.jspecify.annotations.NullMarked;

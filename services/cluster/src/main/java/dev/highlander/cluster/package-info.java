/**
 * A lock service that needs no server. The nodes find each other, and one of them grants the keys.
 *
 * <p>{@link dev.highlander.cluster.ClusterLocks} is the entry. Inside, {@code ClusterProtocol} decides, with {@code Member}
 * and {@code Registry} as its parts. {@code MemberRules} and {@code RegistryRules} hold the rules that safety rests on, numbered as in
 * the section "Quorum" of {@code proof/spec/README.md}. {@code ClusterSession} runs the protocol, and {@code Link} connects it to JGroups.
 *
 * <p>The other classes are messages and their format ({@code ClusterMessage}, {@code Wire…}), questions from outside
 * ({@code Status…}), or parts of a JGroups channel, which {@code Stack} puts together.
 *
 * <p>The session has one thread for the protocol, and one that calls claimants and listeners. Messages and views arrive
 * on threads of JGroups. Joining and leaving block, so they have threads of their own.
 *
 * <p>A claim goes like this:
 *
 * <ol>
 *   <li>The {@code Member} sends it to the coordinator, whose {@code Registry} grants the key when it is free.
 *   <li>The member sends a beat. The child may start only after a quorum has acknowledged it, if a quorum is
 *       configured.
 *   <li>Each further such round extends the hold by a lease. In a new view, the coordinator must confirm the hold
 *       first.
 * </ol>
 */
@NullMarked
package dev.highlander.cluster;

import org.jspecify.annotations.NullMarked;

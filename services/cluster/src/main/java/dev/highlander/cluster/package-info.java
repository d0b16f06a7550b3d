/**
 * A lock service that needs no server. The nodes find each other, and one of them grants the keys.
 *
 * <p>{@link dev.highlander.cluster.ClusterLocks} is the entry. Inside, {@code ClusterProtocol} decides, with {@code Member}
 * and {@code Registry} as its parts. {@code MemberRules} and {@code RegistryRules} hold the rules that safety rests on.
 * {@code ClusterSession} runs the protocol, and {@code Link} connects it to JGroups.
 *
 * <p>The other classes are messages and their format ({@code ClusterMessage}, {@code Wire…}), questions from outside
 * ({@code Status…}), or parts of a JGroups channel, which {@code Stack} puts together.
 */
@NullMarked
package dev.highlander.cluster;

import org.jspecify.annotations.NullMarked;

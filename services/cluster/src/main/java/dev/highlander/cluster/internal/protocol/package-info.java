/**
 * The decisions of one node, without threads, I/O or a clock. {@code ClusterProtocol} decides, with {@code Member} and {@code Registry} as
 * its parts. {@code MemberRules} and {@code RegistryRules} hold the rules that safety rests on, numbered as in the section "Quorum" of
 * {@code proof/spec/README.md}. Only this module may use the package.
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
package dev.highlander.cluster.internal.protocol;

import org.jspecify.annotations.NullMarked;

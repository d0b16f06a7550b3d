/**
 * Decides which node should get a key, so that preferred nodes come first and singletons spread over the nodes. The
 * lock service still decides who does get it. This package sees a singleton only as a {@code Placeable}, so it can only
 * make a node leave a key to others.
 *
 * <p>It has no thread of its own: {@code PlacementRunner} runs the {@code PlacementMachine} on the decisions thread of
 * the singletons.
 *
 * <p>One handover goes like this:
 *
 * <ol>
 *   <li>The nodes tell each other by {@code PlacementMessage} how many singletons they run, and which keys they want.
 *   <li>A node that gives up a key names its successor. It chooses the best rank in the {@code Placement}, and then the
 *       fewest singletons.
 *   <li>All other nodes defer their claims for a moment. If the successor does not take the key, they claim it again.
 * </ol>
 *
 * <p>Only two classes move a singleton that is running. {@code Balance} spreads the jobs of agents, as far as their
 * {@code Mobility} allows. {@code FailingKeys} takes a job off a node on which it keeps failing.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.placement;

import org.jspecify.annotations.NullMarked;

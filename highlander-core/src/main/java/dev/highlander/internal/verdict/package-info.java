/**
 * Reads the state of a namespace, and decides what needs a person. {@code highlander status} and all pages show this one result.
 *
 * <p>{@code NamespaceReader} collects a {@link Reading} on the caller's thread. All other classes are pure: {@link Verdict#of} sorts the
 * reading into {@code KeyFacts}, {@code KeyRules} and {@code JobRules} judge each key, and {@code NodeRules} the nodes.
 *
 * <p>These exceptions prevent false alarms:
 *
 * <ul>
 *   <li>A paused job is not overdue, and a command that cron starts needs no node between its runs. Other jobs become overdue even if their
 *       last node has stopped gracefully.
 *   <li>While a key is being taken over, a dead standby of that key is not reported, because the new holder may be the agent that replaces
 *       it.
 *   <li>If a key is held, all nodes answer, and none has one of its jobs, as after a rename, that job's concerns are only notes.
 *   <li>An unreadable table of job records is not reported if all nodes answer that they have no job.
 * </ul>
 *
 * <p>A verdict has these limits:
 *
 * <ul>
 *   <li>A node's answer has room for about 150 singletons that fail or stand by, the failing ones first. Beyond that, a missing key may be
 *       shown as wanted.
 *   <li>A node that prevents reservations because it lacks permissions is named after up to 40 s between runs.
 *   <li>A node without a singleton makes the verdict unknown if it belongs to a peer cluster, or has no application name. Only its own
 *       dashboard shows its warnings about the lock service.
 *   <li>With a lease of more than 90 s, a normal takeover may count as late.
 *   <li>On SQL tables, the name of a dead node is lost once another node has deleted its row, unless it was an agent.
 *   <li>If Redis restarts or fails over, it forgets dead holders. Dead agents are still reported if Redis keeps its data.
 *   <li>An agent that starts under a new name replaces all silent agents that share its keys, so they are no longer reported as dead.
 * </ul>
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.verdict;

import org.jspecify.annotations.NullMarked;

/**
 * Kills a command with all that it has started, if {@code highlander} is killed or frozen.
 *
 * <p>The usual guard is the shell script {@code guard.sh}. With {@code --listen} it is a small JVM, in which
 * {@code TreeKiller} does the same. Change both.
 *
 * <p>A command is guarded like this:
 *
 * <ol>
 *   <li>{@code GuardedCommand} gets a {@code Guard}, and starts the command in an {@code Enclosure}, such as a control
 *       group, in which all its processes can be found.
 *   <li>While the key is held, {@code Deadline} keeps sending the guard a later deadline.
 *   <li>In an orderly stop, {@code GuardedChild} ends the whole {@code ProcessTree} itself.
 *   <li>If this process dies, or the deadline passes, the guard kills the tree.
 * </ol>
 *
 * <p>The guard is a separate process, because no thread of a frozen JVM can act. Within this JVM, separate threads send
 * the deadlines and read the guard's answers. All commands of an agent have one {@code SharedGuard}.
 */
@NullMarked
package dev.highlander.cli.guard;

import org.jspecify.annotations.NullMarked;

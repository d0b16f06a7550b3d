/**
 * Keeps the database work of an earlier copy from committing late, and from blocking its successor. {@code proof/spec/fence.md} has the
 * rules. Only Highlander's own modules may use the package.
 *
 * <ul>
 *   <li>A {@code Fence} sees the calls of one borrowed connection. It sets the marks, and has the socket reset if a commit is aborted.
 *   <li>{@code SessionMarks} knows which marks a session has. Its subclasses have the SQL of their servers.
 *   <li>{@code Clearing} ends the sessions of earlier terms, and the {@code AbandonedSessions} of this process. {@code ClearingPass} does
 *       that in the background.
 *   <li>{@code Unfenced} logs where the fence can't work.
 *   <li>{@code Pgpool} says which sessions can't be ended without a failover.
 * </ul>
 */
@NullMarked
package dev.highlander.jdbc.internal.fence;

import org.jspecify.annotations.NullMarked;

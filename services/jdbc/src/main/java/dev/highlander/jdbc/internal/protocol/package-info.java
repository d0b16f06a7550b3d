/**
 * The decisions of one node, without threads, I/O or a clock. {@code TableProtocol} decides, and {@code TableRules} has the rules that
 * safety rests on. {@code proof/spec/table.md} is the specification, and comments cite its rules by their numbers. Only this module
 * may use the package.
 *
 * <p>{@code JdbcSession} calls the protocol on its work thread with each {@code Event}, and carries out each
 * {@code Action}. One {@code Request} is under way at a time.
 *
 * <p>A key changes hands like this:
 *
 * <ol>
 *   <li>A node inserts one row for itself ({@code Request.Enter}). This begins a {@code Life}, which is called
 *       "run" in column names.
 *   <li>Each heartbeat ({@code Request.Beat}) increments a counter in that row, and extends all holds of the life.
 *   <li>The other nodes read the counters ({@code Request.Poll}). If {@code Beats} sees one stand still for too long,
 *       the node deletes that row ({@code Request.Fence}), which frees all its keys.
 *   <li>A standby finds the free key, and writes its own life and the next token into it ({@code Request.Take}).
 * </ol>
 *
 * <p>{@code Announcer} and {@code Watchlist} shorten the wait with certificates of death. {@code Mailbox} carries
 * messages, on which no lock depends.
 */
@NullMarked
package dev.highlander.jdbc.internal.protocol;

import org.jspecify.annotations.NullMarked;

/**
 * Runs the protocol against a database: {@code JdbcSession} carries out its actions over a {@code TableLink}. Only Highlander's own
 * modules may use the package.
 *
 * <p>The work thread runs the protocol, and hands each request to the thread of the link. That thread executes it with
 * {@code Tables}, and the reply returns as an event. So a database that hangs never blocks the protocol. A third thread
 * calls claimants and listeners.
 *
 * <p>{@code TableJobRecords} uses a second connection, so that the records of jobs delay no heartbeat.
 */
@NullMarked
package dev.highlander.jdbc.internal.session;

import org.jspecify.annotations.NullMarked;

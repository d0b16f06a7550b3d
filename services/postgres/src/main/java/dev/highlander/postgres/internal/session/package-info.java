/**
 * The connection that holds the locks: its admission, its statements, the ledger, and the thread that runs the protocol.
 * Only this module may use this package. Unless a class names another document, comments cite the rules by their numbers in the section
 * "Postgres" of {@code proof/spec/README.md}.
 *
 * <p>{@code PostgresSession} is that thread. It may be stuck in a network call for any time, and safety does not depend
 * on it, because other threads watch the deadlines. When there is new work, they end its wait for notifications through
 * {@code WakeableSocket}.
 *
 * <p>A session goes like this:
 *
 * <ol>
 *   <li>A {@code Connector} opens the connection, and {@code Admission} checks that it may hold locks.
 *   <li>The thread asks {@code ProtocolRunner}, which runs the protocol without I/O, for the next request.
 *   <li>{@code LockRequests} executes it with the statements of {@code Sql}. With a ledger, {@code LedgerRequests} and
 *       {@code LedgerSql} replace some of them.
 *   <li>The reply and the notifications go back to the runner, which tells the claimants.
 *   <li>If the connection fails, its locks are lost. {@code Problems} explains why, and the thread connects again.
 * </ol>
 *
 * <p>A statement that creates or uses a table goes through {@code PoolRights}, because it may need the role of the application's pool.
 */
@NullMarked
package dev.highlander.postgres.internal.session;

import org.jspecify.annotations.NullMarked;

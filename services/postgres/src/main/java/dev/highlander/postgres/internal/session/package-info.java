/**
 * The connection that holds the locks: its admission, its statements, the ledger, and the thread that runs the protocol.
 * Only this module may use this package. Unless a class names another document, comments cite the rules by their numbers in the section
 * "Postgres" of {@code proof/spec/README.md}.
 *
 * <p>{@code PostgresSession} is that thread. It may be stuck in a network call for any time, and safety does not depend
 * on it, because other threads watch the deadlines. When there is new work, they end its wait for notifications through
 * {@code WakeableSocket}. It decides what runs next, and {@code SessionWork} does it. Other threads put their queries into
 * {@code Questions}.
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
 *
 * <p>A holder has at least 0.4 leases from the start of an outage to confirm its keys in a new session. It tries to connect every 50 to
 * 150 ms, and then needs 9 round trips after the login. PgBouncer adds 12. Add up to 4 for each of these: a ledger, Aurora, a lock that
 * another session has, and every further 1000 keys.
 *
 * <p>When a term begins, a node waits 0.3 leases for a synchronous replica. It then gives up its session, which the server may keep, with
 * its key, until a replica is back.
 */
@NullMarked
package dev.highlander.postgres.internal.session;

import org.jspecify.annotations.NullMarked;

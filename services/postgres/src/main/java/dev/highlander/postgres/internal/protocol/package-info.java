/**
 * The decisions of a session: the messages, the requests, and the machine that chooses them. No class here has threads, I/O
 * or a clock. Only this module may use this package.
 *
 * <p>{@code PostgresProtocol} decides, and {@code PostgresRules} has the rules that safety rests on, numbered as in the section "Postgres"
 * of {@code proof/spec/README.md}. The session's thread calls the protocol, and executes one {@code Request} at a time.
 *
 * <p>{@code proof/spec/timelines.md} shows five exchanges between two nodes. One term goes like this:
 *
 * <ol>
 *   <li>{@code TrySchedule} decides when the session tries the key's advisory lock ({@code Request.Try}).
 *   <li>After the grant, the node waits until the previous holder's lease has certainly ended, because that holder may
 *       not have noticed its loss. It skips the wait if it has proof of the stop, such as a {@code clean} message in
 *       {@code LastHeard}.
 *   <li>The term gets its token ({@code Request.IssueTokens}), and the other nodes are told ({@code Request.AnnounceTerms}). Then the
 *       child may start.
 *   <li>Each check ({@code Request.Beat}) confirms that the session still has its locks, and extends the holds.
 *   <li>After the child has ended, the node sends {@code clean} and gives the lock back ({@code Request.Clean}).
 * </ol>
 *
 * <p>Each node holds a shared advisory lock of two numbers: the first half of its namespace's hash, and its lease in milliseconds, which is
 * negative with a ledger. A node that obeys reservations also holds the mark: the first half of that hash with all bits inverted, and its
 * second half. If the node may use only some tables named {@code highlander_jobs}, it joins their schemas by zero bytes, oldest table
 * first. The second number is then XORed with the first four bytes of that text's SHA-256, with the lowest bit set.
 *
 * <p>So the mark changes with the node's permissions on these tables, and when the database gets its first such table that the node may not
 * use. Running singletons then go on, except for a run that has lost its lock in an earlier outage.
 */
@NullMarked
package dev.highlander.postgres.internal.protocol;

import org.jspecify.annotations.NullMarked;

/**
 * Lends the application's database connections to singletons, and takes them away when a term ends. Only Highlander's own modules may use
 * the package.
 *
 * <ul>
 *   <li>A {@code Lender} finds the {@code Scope} of the current thread, and adds a {@code Loan} to it. The scope decides when that ends.
 *   <li>A {@code TiedConnection} knows the calls in progress, which {@code JdbcProxy} reports. {@code Cut} cancels and aborts them.
 *   <li>{@code Route} says which calls need a {@code DetachedCall}. {@code PoolProfile} chooses it, from the facts in {@code KnownPool},
 *       {@code KnownDriver} and {@code Wrappers}.
 *   <li>{@code LateAnswer} watches a call that has outlasted an outage, until its {@code CallSession} is gone or its
 *       {@code AnswerDeadline} is over.
 *   <li>{@code SessionEnding} has the node end the session of an aborted connection after an outage, for all kinds of work.
 *   <li>{@code HikariBag} says whether a borrow can run in place, and chooses its connection.
 *   <li>The package {@code fence} sees the calls of each connection, and ends the sessions of earlier terms.
 * </ul>
 *
 * <p>Some calls are never detached, so only the abort ends them: calls on an object from {@code unwrap} or from a driver's own method, on
 * large objects, arrays and the metadata of a result set, setters of parameters, getters of columns, and {@code ResultSet.next()} unless
 * the fetch size says that it needs the next batch of rows.
 *
 * <p>A handler's statements always run on its own thread. With HikariCP, it gets the pool's own connections unless the fence covers them.
 * Its {@code getConnection} is detached like a task's. With DBCP, c3p0 and Tomcat's pools, the connection is also a proxy, whose own calls
 * follow its {@code Route}. A hook or a wrapping driver keeps all these calls on the handler's thread.
 *
 * <p>MariaDB's driver aborts by sending {@code KILL}, which could hit another session on a new primary. So if its socket is not known, that
 * abort is omitted after a failover: a detached call still fails, and its connection leaves the pool when the driver gives up.
 */
@NullMarked
package dev.highlander.jdbc.internal.loan;

import org.jspecify.annotations.NullMarked;

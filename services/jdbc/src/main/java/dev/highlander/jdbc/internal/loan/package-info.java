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
 *   <li>{@code Fence} marks transactions, and {@code Clearing} ends those of earlier terms.
 * </ul>
 */
@NullMarked
package dev.highlander.jdbc.internal.loan;

import org.jspecify.annotations.NullMarked;

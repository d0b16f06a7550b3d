/**
 * The settings and keys of a lock service, and the interface that its author implements. An application usually needs only
 * {@link dev.highlander.lock.LockSettings}, with its {@link dev.highlander.lock.Namespace}, {@link dev.highlander.lock.Node} and
 * {@link dev.highlander.lock.Lease}.
 *
 * <p>A lock service decides who may run; it never runs anything. {@link dev.highlander.lock.LocalLocks} is the one for
 * a single machine.
 *
 * <p>A node calls {@code Locks.claim} with a {@code Key} and a {@code Claimant}. The lock service gives the claimant a
 * {@code Hold}, and tells it when a child may start and when the hold is lost. These calls come on threads of the lock
 * service. The claimant must have stopped its child by {@code Hold.deadBy()}, even if no call comes.
 *
 * <p>{@code KeyDirectory}, {@code Messages}, {@code Notes} and {@code JobRecords} serve the status, requests and jobs.
 * No lock depends on them.
 */
@NullMarked
package dev.highlander.lock;

import org.jspecify.annotations.NullMarked;

/**
 * Runs the record protocol on a store, and offers notes, records of jobs and a directory of keys.
 *
 * <p>{@code StoreLocks} passes a claim to {@code StoreSession}, whose work thread runs the protocol. Each write to the
 * store has a thread while it lasts, and one more thread follows the store's content. Their results return to the work
 * thread, so a store that hangs never blocks the protocol. Claimants and listeners are called on a separate thread.
 */
@NullMarked
package dev.highlander.store.internal.session;

import org.jspecify.annotations.NullMarked;

/**
 * The record protocol: decides who holds a key. It has no threads, no I/O and no clock.
 *
 * <p>It works on any store that can compare and set a record, and {@code proof/spec/record.md} specifies it. Comments cite its
 * rules by their numbers in that file.
 *
 * <p>{@code StoreProtocol}, {@code Keys} and {@code Holds} decide by the {@code StoreRules}. {@code StoreSession} calls them on its work
 * thread, and carries out each {@code Action}.
 *
 * <p>A key changes hands like this:
 *
 * <ol>
 *   <li>A node creates a record for itself, and replaces it with each heartbeat. This is its {@code Life}, which is
 *       called "run" in stored names.
 *   <li>If that record stands still for too long, another node marks the life as over. Unlike in tables, a missing
 *       record does not prove that its node has stopped.
 *   <li>A standby replaces the record of the key with one that names its own life and a higher token.
 *   <li>The key is granted when a {@code View} of the store shows both records. The reply to a write never grants or
 *       extends a hold.
 * </ol>
 *
 * <p>{@code WriteFactory} makes the writes, and {@code StepActions} paces them. {@code Deaths} shortens the wait with
 * certificates of death, and {@code Mailbox} carries messages. {@code Poll} makes a view for a store that reports no changes.
 */
@NullMarked
package dev.highlander.store.internal.protocol;

import org.jspecify.annotations.NullMarked;

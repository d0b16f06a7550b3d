/**
 * Certificates of death: the listener of a process, challenges to the listeners of others, and the decision that one of them is
 * dead. Lock services use them through {@link dev.highlander.spi.Lifelines}.
 *
 * <p>A certificate lets a standby take over after a crash without waiting for the holder's lease to end.
 * {@code Lifeline} answers on one thread, and {@code LifelineCaller} asks on another. Neither thread blocks on a single
 * connection.
 *
 * <p>A certificate comes about like this:
 *
 * <ol>
 *   <li>The holder listens, and publishes its address and its random {@code ProcessInstanceId} through the lock service, as an
 *       {@code Announcement}.
 *   <li>A standby connects twice and sends challenges, which only a process with that id can answer.
 *   <li>The holder dies. Its kernel closes the connections, and refuses the next one.
 *   <li>{@code Certificates} decides by {@code CertificateRules} that this proves the death. A timeout or a reset
 *       proves nothing, so then the standby waits for the lease.
 * </ol>
 */
@NullMarked
package dev.highlander.internal.lifeline;

import org.jspecify.annotations.NullMarked;

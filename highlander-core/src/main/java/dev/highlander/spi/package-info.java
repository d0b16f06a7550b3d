/**
 * For authors of lock services: the interfaces to implement, and the parts that lock services share. Programs that only use a lock
 * service do not need this package.
 *
 * <p>A lock service consists of
 *
 * <ul>
 *   <li>a {@link dev.highlander.spi.LockServiceProvider}, which turns a URL into a {@link dev.highlander.spi.LockService};
 *   <li>a class that implements {@link dev.highlander.lock.Locks}. It locks the {@linkplain dev.highlander.lock.Key#normal() normal
 *       form} of each key, and uses {@link dev.highlander.spi.Conditions} for its condition and {@link dev.highlander.spi.Closing}
 *       for its close;
 *   <li>a protocol, which decides without threads, I/O and clocks when a key is held, startable and lost;
 *   <li>a thread that talks to the server. Before each request it calls {@link dev.highlander.spi.Sent#now}, where the lease
 *       begins. It notifies claimants through {@link dev.highlander.spi.Claimants}.
 * </ul>
 */
@NullMarked
package dev.highlander.spi;

import org.jspecify.annotations.NullMarked;

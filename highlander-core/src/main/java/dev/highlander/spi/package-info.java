/**
 * The common parts of Highlander's lock services. Only its own modules may use this package, so it is free to change.
 *
 * <p>A lock service with a server consists of
 *
 * <ul>
 *   <li>a class that implements {@link dev.highlander.lock.Locks}. It uses {@link dev.highlander.lock.LookAlikes} for
 *       claims, {@link dev.highlander.spi.Conditions} for its condition, and {@link
 *       dev.highlander.spi.Closing} for its close;
 *   <li>a protocol, which decides without threads, I/O and clocks when a key is held, startable and lost;
 *   <li>a thread that talks to the server. Before each request it takes {@link dev.highlander.spi.Sent#now}, from
 *       which trust counts. It tells claimants through {@link dev.highlander.spi.Claimants}, or through a {@link
 *       dev.highlander.spi.ServiceHold} for each granted key.
 * </ul>
 */
@NullMarked
package dev.highlander.spi;

import org.jspecify.annotations.NullMarked;

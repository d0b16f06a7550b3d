/**
 * Runs a child on one node at a time. A node claims a key, runs the child while it provably holds the key, and stops
 * the child before another node can start its own.
 *
 * <p>A {@link dev.highlander.Singleton} goes from STANDBY through SETTLING, STARTING and RUNNING to STOPPING and back.
 * A state machine without threads or a clock decides each step, and a runner carries it out.
 *
 * <p>An uncertain key counts as not held. If no check is confirmed for a lease minus the time of a stop, the child is
 * stopped, whether or not the lock service answers.
 */
@NullMarked
package dev.highlander;

import org.jspecify.annotations.NullMarked;

/**
 * Work that a loop, a job or a handler spreads over other threads. {@code ParallelItems} runs the items of {@code Term.forEach}, and
 * {@code AwaitedWorkers} warns of workers that a stop can't reach.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.parallel;

import org.jspecify.annotations.NullMarked;

/**
 * For authors of lock services: clocks and timers that a test can replace and advance by hand.
 *
 * <p>In core, only {@link dev.highlander.time.Time#system()} reads the system's clocks. Other modules also call
 * {@code System.nanoTime()} directly where they time real I/O, threads or processes, which a test's clock can't turn.
 */
@NullMarked
package dev.highlander.time;

import org.jspecify.annotations.NullMarked;

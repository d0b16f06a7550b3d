/**
 * Writes to standard error: lines for people, the log, and both as JSON.
 *
 * <p>{@code Narrator} writes the lines for people on a thread of its own, so that a slow reader blocks neither the lock
 * service nor the command. The log goes through Logback, which {@code LogSetup} configures, to {@code LogEncoder}.
 */
@NullMarked
package dev.highlander.cli.log;

import org.jspecify.annotations.NullMarked;

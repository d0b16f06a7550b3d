/**
 * Runs a command from the first claim of its key to its end: readiness, signals, and the answers of {@code --http}.
 *
 * <p>One {@code highlander run} goes like this:
 *
 * <ol>
 *   <li>{@code Run} opens a singleton whose child is the command. {@code ConnectionWatch} watches the lock service, as
 *       it does for an agent. {@code FirstConnection} and {@code IfFree} may end the wait for the key.
 *   <li>When the term begins, {@code Launch} prepares the process, which starts under a guard.
 *   <li>Wrappers of the child add what the options ask for: {@code ReadyChild} waits for readiness, {@code TimedChild}
 *       limits the time, and {@code RunRecorder} records the run.
 *   <li>The command ends, or a signal stops it. The key is released only when the command is dead.
 * </ol>
 *
 * <p>The main thread waits for the singleton, and a shutdown hook stops it after a signal. Work that may block has
 * threads of its own: {@code Readiness}, {@code OutputTap}, {@code ChangeHook}, {@code ServiceManager} and the server
 * {@code HttpPort}.
 */
@NullMarked
package dev.highlander.cli.run;

import org.jspecify.annotations.NullMarked;

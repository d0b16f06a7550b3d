/**
 * Runs all jobs of a job file in one process. {@code Agent} follows the file, and {@code AgentJob} is one of its entries.
 *
 * <p>A job runs like this:
 *
 * <ol>
 *   <li>{@code AgentProcess} connects to the lock service, and gives the job file to the {@code Agent}.
 *   <li>{@code AgentJob} opens a singleton for the entry. Its child is the command of a daemon, or a job whose task is
 *       a {@code ScheduledCommand}.
 *   <li>The command starts under a guard, and {@code JobProcessStarter} makes it run as its user.
 *   <li>{@code JobOutput} passes the output to {@code OutputLog}, and to {@code OutputKeeper}, which keeps its last
 *       part.
 *   <li>Core's {@code Notice} of the outcome decides the last ping and the kept failure. {@code JobNotices} gives its mail and its
 *       {@code on-failure} to the {@code NoticeSender}.
 *   <li>If a reload changes the entry, the old version stops before the new one claims the key. {@code Changes} compares
 *       the versions, and {@code SameMachineKeys} claims the key of each {@code same-machine}.
 * </ol>
 *
 * <p>Commands are started and stopped on the threads of their singletons. Reloads run one at a time on a separate
 * thread. {@code OutputLog}, {@code OutputWriter}, {@code Pings}, {@code NoticeSender} and {@code Publisher} have threads
 * of their own, so a slow reader or server delays no job.
 *
 * <p>A job's variables arrive through a pipe after the change of user, also for {@code ready-when}, {@code on-change} and notices, so that
 * they can't affect the programs that run as root. A job of another user has its own session and writes to a pipe, so it never holds the
 * agent's terminal or log file.
 *
 * <p>A process with a copy of a run's {@code HIGHLANDER_GUARD} counts as part of that run until a second after its end. With lock files,
 * the next agent kills it even later.
 */
@NullMarked
package dev.highlander.cli.agent;

import org.jspecify.annotations.NullMarked;

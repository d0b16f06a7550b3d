/**
 * Decides when a job runs. This package has no threads, no I/O and no clock, so simulations can run it as it is. In
 * production, {@code JobRunner} calls it on the agenda of the jobs, and carries out each {@code JobAction}.
 *
 * <p>One {@code JobMachine} serves one job during one term:
 *
 * <ol>
 *   <li>It asks for the job's record. {@code ResumePoint} decides from that record which ticks have certainly not begun.
 *   <li>It writes the record at once, so that no write of an earlier term can succeed afterwards.
 *   <li>When ticks are due, {@code Backlog} decides whether each one waits, is skipped or is missed. If several jobs
 *       share a key, {@code Turn} says whether this one may begin.
 *   <li>The machine orders a write which says that the run has begun, and starts the run only after that write.
 * </ol>
 *
 * <p>{@code Cron} parses cron expressions, and {@code LocalTimes} handles clock changes. {@code JobTerm} computes the time of a retry.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.job.schedule;

import org.jspecify.annotations.NullMarked;

/**
 * Runs the jobs of one node. The jobs of a key are the child of one singleton, so only the holder of that key runs
 * them.
 *
 * <p>The package {@code schedule} decides when a job runs, and {@code record} defines what is remembered about it. The
 * package {@code request} sends requests for a history or for a run, and {@code RunRequestHandler} answers them.
 *
 * <p>{@code NodeJobs} has one thread for the decisions of all jobs, which comments call the agenda of the jobs.
 * {@code JobStorage} reads and writes records on a second thread, which exists only while there is work. Each run has a
 * thread of its own.
 *
 * <p>One tick goes like this:
 *
 * <ol>
 *   <li>When a term begins, {@code JobsChild} makes a {@code JobRunner} for each {@code OpenJob} of the key. The runner
 *       reads the job's record, and gives it to a new {@code JobMachine}.
 *   <li>When the tick is due, the machine orders a write which says that the run has begun.
 *   <li>{@code JobRecordWriter} stores that record by compare-and-set. If the lock service stores no records, it tells
 *       the other nodes instead.
 *   <li>Only then does {@code RunThread} run the task, so that the next holder does not begin the same tick again.
 *   <li>The outcome goes back to the machine, which orders another write to record it.
 * </ol>
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.job;

import org.jspecify.annotations.NullMarked;

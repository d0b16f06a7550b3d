/**
 * Asks for the history of jobs, or to start or stop a run. The asker need not be a node. This package has no
 * threads, so each call blocks until it has its answers or times out.
 *
 * <p>{@code Requests} sorts all requests by their action, including those that concern no job.
 *
 * <p>{@code History} reads the stored records, and asks the nodes for records that are not stored. {@code KnownJobs}
 * merges the two.
 *
 * <p>A request for a run goes like this:
 *
 * <ol>
 *   <li>{@code RunRequest} asks who holds the job's key. The holder answers with a ticket that no other node accepts, so
 *       the request starts at most one run.
 *   <li>If records are stored, the asker writes its request there, which proves its right to run the job.
 *   <li>It repeats the request until the holder's {@code RunRequestHandler} answers. {@code RunRequestReceipts} puts the answer
 *       into words.
 * </ol>
 *
 * <p>A stop takes the same way. It names the run that came with the ticket, and is answered again when that run has ended.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.job.request;

import org.jspecify.annotations.NullMarked;

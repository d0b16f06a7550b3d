/**
 * Runs the jobs of one node. The jobs of a key are the child of one singleton, so only the holder of that key runs
 * them.
 *
 * <p>The package {@code schedule} decides when a job runs, and {@code record} defines what is remembered about it. The
 * package {@code request} sends requests for a history or for a run, and {@code RunRequestHandler} answers them.
 *
 * <p>When a term begins, {@code JobsChild} makes a {@code JobRunner} for each {@code OpenJob} of the key. The runner makes a
 * {@code JobMachine}, which asks for the job's record. Its comment draws the states of a run. One tick then goes like this, and
 * {@code proof/spec/runs.md} has three recorded examples:
 *
 * <ol>
 *   <li>When the tick is due and the {@code JobQueue} admits the job, the machine orders a write which says that the run has begun.
 *   <li>{@code JobReservation} first asks the term's {@code ReservedHold} to reserve the key. The hold then outlasts an outage, and a
 *       successor waits for it. If the key can't be reserved, the run begins without a reservation.
 *   <li>{@code JobRecordWriter} stores the record by compare-and-set. If the lock service stores no records, it tells the other nodes.
 *   <li>Only then does {@code RunThread} run the task, so that the next holder does not begin the same tick again. The task sees a
 *       {@code RunTerm}, through which a time limit, an operator, the end of the grace or a lost key stops it.
 *   <li>The outcome goes back to the machine, which orders another write. The reservation is freed only after that write, or else a
 *       successor would take the run for lost. A shutdown frees the reservation at once if the term still has its lock, so a run
 *       does not outlast an outage that begins during its grace.
 * </ol>
 *
 * <p>If a job is a <em>reader</em>, its runs fill a {@code ListReading}. {@code ListedJobs} then makes an {@code OpenJob} and a
 * {@code JobRunner} for each row, which exist only during that term. {@code ListSummary} counts them for the reader's record.
 *
 * <p>A run uses seven threads, so that no slow step can delay a heartbeat or a stop:
 *
 * <table>
 *   <caption>The threads of a run</caption>
 *   <tr><th>thread <th>runs <th>may wait for
 *   <tr><td>{@code highlander-jobs}, "the agenda of the jobs" <td>all {@code JobMachine}s of a node <td>the log, a user's calendar, a blocking {@code interrupt()}
 *   <tr><td>{@code highlander}, "the decisions thread" <td>the machines of singletons and reservations <td>nothing
 *   <tr><td>{@code highlander-reservations} <td>the search for nodes that would ignore a reservation <td>the lock service
 *   <tr><td>{@code highlander-reservations} <td>writes of reservations <td>the lock service, and the guard of a command
 *   <tr><td>{@code highlander-reservations} <td>reads of reservations, once a lease, or each second in a wait <td>the lock service
 *   <tr><td>{@code highlander-job-records} <td>the reads and writes of {@code JobStorage} <td>the lock service
 *   <tr><td>one for each run, named after its job <td>the task <td>anything
 * </table>
 *
 * <p>All but the first two exist only while they have work, as do the threads of stop hooks. A lost key stops a run from the thread that
 * stops all children, so that stop does not wait for the agenda of the jobs. If the run ignores it, {@code SingletonMachine}
 * orders the halt.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.job;

import org.jspecify.annotations.NullMarked;

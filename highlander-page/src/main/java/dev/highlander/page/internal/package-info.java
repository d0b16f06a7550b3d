/**
 * The page and its JSON API, without a web server. A {@link dev.highlander.page.internal.Watch} reads the lock service for all
 * viewers, and {@link dev.highlander.page.internal.Page} answers their requests.
 *
 * <p>The watch has one thread, which reads a {@code Source} while there are viewers and for a while afterwards.
 * {@code ReadingHistory} adds a timeline to core's verdict on each reading, which makes a {@code Picture}.
 * {@code Page} runs on the threads of the web server, and sends the picture as JSON to the script that {@code Document}
 * serves.
 *
 * <p>The page keeps its connections between readings, but renews them each minute, so that it does not go on reading a former primary. On
 * tables, Redis, MongoDB and Kubernetes, the page of the command line also sends heartbeats, because only nodes receive messages there.
 *
 * <p>A picture has these limits:
 *
 * <ul>
 *   <li>The holder's {@code since} includes its wait for a reservation, and so does a term whose start the page has missed.
 *   <li>If a run has gone on without its lock, a ledger shows its term as lost, even if the run has succeeded.
 *   <li>The downtime is unknown if the nodes can't be asked. A node confirms the work of about 300 keys at most, so the downtime of any
 *       further keys is unknown too.
 *   <li>If a restart within a term begins and ends between two readings, the page misses that restart and any hang before it.
 *   <li>Once a listener that has worked becomes {@code NOT_RECEIVING}, that downtime is unknown, and the API omits {@code lastSeen}.
 *   <li>RabbitMQ does not tell a consumer whether it is the single active one. Without a {@code Queue} bean that sets that argument, or if
 *       the container acknowledges on receipt, an inactive consumer counts as running.
 *   <li>A member of a peer cluster that wakes from a freeze may be shown as a second holder for some seconds.
 * </ul>
 */
@NullMarked
package dev.highlander.page.internal;

import org.jspecify.annotations.NullMarked;

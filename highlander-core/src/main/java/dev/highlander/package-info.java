/**
 * Runs a loop, a scheduled job or a service on one node at a time; start with {@link dev.highlander.Highlander}.
 *
 * <p>Each of your processes is a <em>node</em>, and all nodes declare the same work under the same <em>key</em>. A <em>lock service</em>,
 * such as your database, lets one node hold that key. Only this holder runs the work, which the API calls the <em>child</em> of a
 * {@link dev.highlander.Singleton}. One node's time as the holder is a {@link dev.highlander.Term}.
 *
 * <p>A holder may go on for one <em>lease</em> without an answer from the lock service, 10 s by default. If the answers stop, it interrupts
 * its child 6 s after the last confirmed check. The next node waits 12.5 s before it starts its own copy, and takes over
 * within 14 s after a process is killed. A job's run {@linkplain dev.highlander.Highlander#outlast outlasts longer outages}, and in return
 * a crash during a run holds up its key for about four minutes.
 *
 * <p><b>If a child still runs 3 s after its node has lost the key, Highlander
 * {@linkplain dev.highlander.Highlander#whenStuck halts the JVM},</b> because another node is about to start. A frozen process can't stop
 * in time, so call {@link dev.highlander.Term#ensureHeld()} right before each step that two nodes must not both take.
 */
@NullMarked
package dev.highlander;

import org.jspecify.annotations.NullMarked;

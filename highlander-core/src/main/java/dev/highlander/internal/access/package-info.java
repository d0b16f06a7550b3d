/**
 * The {@link dev.highlander.spi.Access} of a node, and the parts that the accesses of the lock services share.
 *
 * <p>The readers of the status and the history, and the senders of requests, take an access and no lock service. A visitor gets it from
 * {@link dev.highlander.spi.LockService#visit()}, and a node from {@link NodeAccess#of}. This package starts no thread: each call blocks
 * its caller.
 *
 * <p>For example, the page opens one access, and lists the keys each second. On a database, the first listing opens a connection, and
 * leaves it in a {@link KeptConnection}. The next listing checks that connection and uses it again. If the database has restarted in
 * between, the check fails and the listing connects anew, so the viewer sees no error. Closing the access closes the connection.
 */
@NullMarked
package dev.highlander.internal.access;

import org.jspecify.annotations.NullMarked;

/**
 * The connection that holds the locks: its admission, its statements, the ledger, and the thread that runs the protocol.
 * Only this module may use this package.
 */
@NullMarked
package dev.highlander.postgres.internal.session;

import org.jspecify.annotations.NullMarked;

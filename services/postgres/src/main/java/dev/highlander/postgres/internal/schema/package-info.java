/**
 * What all nodes of a namespace must find alike in a database: the names of its channel and its shared locks, the table of its ledger,
 * and the server's timeline. Only this module may use this package.
 */
@NullMarked
package dev.highlander.postgres.internal.schema;

import org.jspecify.annotations.NullMarked;

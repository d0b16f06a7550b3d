/**
 * The records and the output of jobs: their tables, and the second connection that carries them.
 *
 * <p>A call of {@code PostgresJobRecords} opens that connection if necessary, finds its table, and executes its
 * statements. This happens on a separate thread, so the caller's wait has a limit even if the driver blocks. No lock
 * depends on this connection.
 */
@NullMarked
package dev.highlander.postgres.internal.job;

import org.jspecify.annotations.NullMarked;

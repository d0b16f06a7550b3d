/**
 * The records and the output of jobs: their tables, and the second connection that carries them.
 *
 * <p>A call of {@code PostgresJobRecords} opens that connection if necessary, finds its table, and executes its
 * statements. This happens on a separate thread, so the caller's wait has a limit even if the driver blocks. No lock
 * depends on this connection.
 *
 * <p>The limit for a reply is 0.3 leases, at least 3 s, or half of that if the row or table is locked. With the wait behind other jobs, a
 * call may take 60 s.
 */
@NullMarked
package dev.highlander.postgres.internal.job;

import org.jspecify.annotations.NullMarked;

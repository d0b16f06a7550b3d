/**
 * Session advisory locks of Postgres as a lock service. {@link dev.highlander.postgres.PostgresLocks} is the entry. The
 * classes behind it are in these groups:
 *
 * <ul>
 *   <li>the protocol, which decides: {@code PostgresProtocol}, with {@code Tenures}, {@code TrySchedule} and {@code LastHeard}
 *   <li>its session: {@code PostgresSession}, {@code Admission}, {@code SessionConnection}, {@code LockRequests}, {@code Sql}
 *   <li>the ledger: {@code Ledger…}
 *   <li>certificates of death: {@code Lifeline}, which answers, and {@code LifelineCaller}, which asks; {@code Certificates}
 *   <li>URLs and settings of the driver: {@code DatabaseUrl}, {@code Libpq…}, {@code DriverSettings}
 * </ul>
 */
@NullMarked
package dev.highlander.postgres;

import org.jspecify.annotations.NullMarked;

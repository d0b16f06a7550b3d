package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Lineage;

/**
 * The ledger that a session keeps, as it was found when the session began.
 *
 * @param table where it is
 * @param present the server's history, which stays the same for as long as the session lasts
 * @param ceiling the longest lease that a node of the namespace may have
 * @param database the OID of the database
 * @param oid the OID of the table. A table that is restored from a dump has another one
 * @param role the OID of the pool's role if the login lacks rights on the table, or else 0
 */
public record LedgerAccess(LedgerTable table, Lineage present, Lease ceiling, long database, long oid, long role) {}

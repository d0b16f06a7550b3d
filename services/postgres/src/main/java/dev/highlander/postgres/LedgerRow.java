package dev.highlander.postgres;

import dev.highlander.lock.Lease;

/**
 * The last term of a lock, as the ledger has it.
 *
 * @param end how it ended
 * @param lease the lease of its node
 * @param written the history in which its start was written. An end in another history does not count
 */
record LedgerRow(LedgerTerm.Outcome end, Lease lease, Lineage written) {}

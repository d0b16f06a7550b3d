package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.LedgerTerm;
import org.jspecify.annotations.Nullable;

/**
 * The last term of a lock, as the ledger has it.
 *
 * @param token its token
 * @param end how it ended
 * @param lease the lease of its node
 * @param written the server history in which the term's start was written. An end in another history does not count
 */
public record LedgerRow(long token, LedgerTerm.Outcome end, Lease lease, Lineage written) {
    /** Reads the column {@code how}. */
    public static LedgerTerm.Outcome outcomeOf(@Nullable String how) {
        return how == null
                ? LedgerTerm.Outcome.HELD
                : how.equals("clean") ? LedgerTerm.Outcome.CLEAN : LedgerTerm.Outcome.LOST;
    }
}

package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ledger's state for some locks, read by one statement after they were granted.
 *
 * @param present the server's history now
 * @param open the history in which the namespace was opened, or null. In that history, a lock without a row has no earlier
 *     child
 * @param ceiling the longest lease that a node of the namespace may have
 * @param last the last term of each lock that has one
 */
public record LedgerView(Lineage present, @Nullable Lineage open, Lease ceiling, Map<LockId, LedgerRow> last) {}

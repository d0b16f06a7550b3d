package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of the ledger about some locks, read by one statement after they were granted.
 *
 * <p>A row counts only if it was written in the server's present history, because a promotion may have lost later rows.
 * A missing row counts only once the namespace is open. By then, every child is down that has no row, or whose row was
 * lost.
 *
 * @param present the server's history now
 * @param open the history that the namespace is open in, or null
 * @param ceiling the longest lease that a node of the namespace may have
 * @param last the last term of each lock that has one
 */
public record LedgerView(Lineage present, @Nullable Lineage open, Lease ceiling, Map<LockId, LedgerRow> last) {

    /** The longest lease that a child of an earlier term may still have; empty where all of them are down. */
    Optional<Lease> leaseLeft(LockId lock, Lease own) {
        LedgerRow row = last.get(lock);
        if (row == null) {
            return present.equals(open) ? Optional.empty() : Optional.of(longest(own));
        }
        if (!present.equals(row.written())) {
            return Optional.of(longest(own));
        }
        return switch (row.end()) {
            case CLEAN -> Optional.empty();
            case HELD -> Optional.of(row.lease());
            case LOST -> Optional.of(longest(own));
        };
    }

    private Lease longest(Lease own) {
        return own.nanos() > ceiling.nanos() ? own : ceiling;
    }
}

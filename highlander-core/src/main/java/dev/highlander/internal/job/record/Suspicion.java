package dev.highlander.internal.job.record;

import java.time.Instant;

/**
 * A sign that the work of a tick may not happen. It is not an outcome, because the run may still end, or another node may do the work.
 *
 * @param since the beginning of the run, of the outage or of the wait. All jobs of a node give the same time for one outage
 */
public record Suspicion(Kind kind, Instant tick, Instant since) {
    public enum Kind {
        /** See {@link Stall#HANGS}. The tick is the latest that the run has cost, or else its own. */
        HANGS,
        /** The tick is due, and this node can't use the lock service. */
        OUTAGE,
        /** The lock service works, but no node begins the tick, for example because all are drained. */
        OVERDUE
    }
}

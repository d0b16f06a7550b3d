package dev.highlander.postgres;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * A term in the ledger.
 *
 * @param key the key
 * @param token the fencing token
 * @param node the name of the node
 * @param run the id of the node's run
 * @param address the client address of the node's connection; empty for a Unix-domain socket
 * @param lease the node's lease
 * @param started the server's time just before the child started
 * @param ended the time when the child was seen to be down; for a lost term, the start of the next one
 * @param outcome how the term ended
 * @param reason why the term ended, in a few words; empty unless it ended cleanly
 */
public record LedgerTerm(
        Key key,
        long token,
        String node,
        UUID run,
        Optional<String> address,
        Lease lease,
        Instant started,
        Optional<Instant> ended,
        Outcome outcome,
        Optional<String> reason) {
    /** How a term ended. */
    public enum Outcome {
        /** The term has not ended, as far as the ledger knows. */
        HELD,
        /** The child was seen to be down before the key was given back. */
        CLEAN,
        /** The node crashed, hung, was cut off or lost its session, and a later term began. */
        LOST
    }
}

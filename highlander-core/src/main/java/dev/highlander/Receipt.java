package dev.highlander;

import java.util.List;

/**
 * The answer to a {@link Request}.
 *
 * @param outcome whether the request has succeeded
 * @param message what has happened and, after a failure, what to do; in whole sentences
 * @param warnings sentences that the operator should read even after a success
 * @param nodes the nodes that obey the request
 * @param busy the nodes that may still run something that the request forbids
 * @param silent the nodes that the request may concern, and that did not answer
 * @param lasting whether the lock service has stored the request, for nodes that start later
 */
public record Receipt(
        Outcome outcome,
        String message,
        List<String> warnings,
        List<String> nodes,
        List<String> busy,
        List<String> silent,
        boolean lasting) {
    /** The ways in which a request can end. */
    public enum Outcome {
        /** The request has had its effect, or is stored for nodes that are not running. */
        DONE,
        /**
         * No node, stored term or earlier request has this name, or a run names none of the key's jobs. Nothing was changed.
         * {@link Request#force()} helps a drain, a pause and their ends.
         */
        UNKNOWN_NAME,
        /** The request has not had its effect, and waiting will not change that. */
        NOT_DONE,
        /** The effect is not confirmed. The nodes may still carry the request out. */
        LATE
    }

    public Receipt {
        warnings = List.copyOf(warnings);
        nodes = List.copyOf(nodes);
        busy = List.copyOf(busy);
        silent = List.copyOf(silent);
    }

    public boolean succeeded() {
        return outcome == Outcome.DONE;
    }
}

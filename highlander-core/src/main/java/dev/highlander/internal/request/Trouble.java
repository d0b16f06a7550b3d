package dev.highlander.internal.request;

/**
 * A fault or a stop of a singleton's child.
 *
 * @param text words that can follow "On this node,". Other nodes hear them, so they have no secrets
 */
public record Trouble(Kind kind, String text) {
    /** A stop that may be intended. It has no text, because a reader that ignores the code makes a warning of any text. */
    public static final Trouble STOPPED = new Trouble(Kind.STOPPED, "");

    /** A listener is paused or waits for its broker. Like {@link #STOPPED}, it has no text, because that may be normal. */
    public static final Trouble NOT_RECEIVING = new Trouble(Kind.NOT_RECEIVING, "");

    /** The advice for {@link Kind#WORK_HANGS}, in the log and the status. */
    public static final String HANG_ADVICE =
            "If the database shows no session for it, the connection is dead: restart that process."
                    + " If it is in a long transaction, wait for its end.";

    /** The names are codes in the status and in a metric, so never change one. */
    public enum Kind {
        STUCK,
        NEVER_READY,
        KEEPS_ENDING,
        CHILD_STUCK,
        CHILD_KEEPS_FAILING,
        STOPPED_BY_ERROR,
        WORK_KEEPS_FAILING,
        WORK_HANGS,
        WORK_BLOCKED,
        STOPPED,
        NOT_RECEIVING,
        FAILED_RECENTLY,
        WRONG_LABEL,
        WORK_FAILED;

        /** Whether a fault keeps the child from its work. */
        public boolean isGrave() {
            return this != STOPPED
                    && this != NOT_RECEIVING
                    && this != FAILED_RECENTLY
                    && this != WRONG_LABEL
                    && this != WORK_FAILED;
        }
    }
}

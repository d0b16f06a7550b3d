package dev.highlander.cli.guard;

import dev.highlander.supervisor.StopReason;

/** How to stop a command after its key is lost. Another node may start the command soon. */
public enum OnLoss {
    /** Asks the command to end, and kills it when the shortened grace expires. */
    TERM,
    /** Kills the command at once. */
    KILL;

    boolean killsAtOnce(StopReason why) {
        return this == KILL && (why == StopReason.LOST || why == StopReason.CONFLICT);
    }
}

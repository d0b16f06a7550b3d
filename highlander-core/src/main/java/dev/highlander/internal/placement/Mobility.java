package dev.highlander.internal.placement;

/** The part that a singleton takes in the {@link Balance} of agents. */
public enum Mobility {
    /** It is not the job of an agent. */
    NONE,
    /** It is a daemon, it belongs to a {@code same-machine}, or a person has moved it here. */
    STAYS,
    /** It is a daemon of an agent that has just started, and does not claim its key yet. */
    OPENS,
    /** It is a scheduled job that can't move now. */
    BUSY,
    /** It is a scheduled job that can move without delaying a run. */
    IDLE
}

package dev.highlander.supervisor;

/** Says whether a child that ended by itself is started again. OTP calls these permanent, transient and temporary. */
public enum Restart {
    /** The child is restarted whenever it ends. */
    ALWAYS,
    /** The child is restarted when it ends with an error. */
    ON_FAILURE,
    /** The child is never restarted. */
    NEVER;

    /** Whether a child that ended this way by itself is started again. */
    public boolean after(Exit exit) {
        return this == ALWAYS || (this == ON_FAILURE && exit.isFailure());
    }
}

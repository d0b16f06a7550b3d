package dev.highlander.supervisor;

/**
 * Says when a supervisor shuts itself down because of its significant children. A child counts when it has ended by
 * itself and is not restarted. A child that a caller has terminated does not count.
 */
public enum AutomaticShutdown {
    /** The supervisor never shuts itself down, so no child may be significant. */
    NEVER,
    /** The supervisor shuts down when any significant child has ended. */
    ANY,
    /** The supervisor shuts down when the last living significant child has ended. */
    ALL
}

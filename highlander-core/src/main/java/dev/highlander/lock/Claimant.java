package dev.highlander.lock;

/**
 * Claims a key, and receives the events of the claim.
 *
 * <p>The service's thread calls the methods, in order for each claim. Each must return at once. The order for a hold is
 * {@code granted}, then at most one {@code startable}, with at most one {@code lost} at any time after {@code granted}.
 * No other grant follows until the hold is {@linkplain Hold#release() released}.
 */
public interface Claimant {
    /** The key is held. Nothing may start yet, because the child of an earlier holder may still run. */
    void granted(Hold hold);

    /**
     * The child may start, provided that {@link Hold#deadBy()} leaves time to stop it again. The children of all
     * earlier holders are down, and other nodes know of this term.
     */
    void startable(Hold hold);

    /** The key is lost. This call may come late or never, so obey {@link Hold#deadBy()} in any case. */
    void lost(Hold hold, Loss why);

    /**
     * Whether everything that runs under a hold ends with this process. Other nodes may then treat the death of this
     * process as the end of the child. Return false if the child may start other processes, since those live on.
     */
    default boolean diesWithProcess() {
        return false;
    }
}

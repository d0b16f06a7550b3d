package dev.highlander.lock;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The worst-case times of a configuration, provided that the assumptions of the lock service hold.
 *
 * <p>They do not include the start of the child, round trips to the service, and delays of threads on a loaded machine.
 *
 * @param takeover the longest time until another node may start its child, for each mishap that has such a bound
 * @param overlap the longest time for which two children run at once; empty if it has no bound
 */
public record Bounds(Map<Mishap, Duration> takeover, Optional<Duration> overlap) {
    /** A mishap of a node whose child runs, or of its lock service. */
    public enum Mishap {
        /** The node is told to stop. The time counts from the end of its child. */
        CLEAN_STOP,
        /** The node's process dies. The time counts from its death. */
        CRASH,
        /** The node's process or machine is frozen. The time counts from the last confirmed check. */
        HANG,
        /** The node is cut off from the lock service. The time counts from the last confirmed check. */
        PARTITION,
        /** The lock service restarts. The time counts from the moment when it can be reached again. */
        RESTART,
        /** No node can reach the lock service. The time counts from the moment when it can be reached again. */
        OUTAGE,
        /**
         * Another server replaces the one that keeps the locks. The time counts from the moment when it can be reached.
         */
        PROMOTION
    }

    /** The bounds of a service without known times, such as one in which a test grants the keys. */
    public static final Bounds NONE = new Bounds(Map.of(), Optional.empty());

    public Bounds {
        takeover = Map.copyOf(takeover);
    }

    /**
     * The longest time until another node may start its child; empty if there is no bound, or if the mishap can't
     * happen.
     */
    public Optional<Duration> takeoverAfter(Mishap mishap) {
        return Optional.ofNullable(takeover.get(mishap));
    }
}

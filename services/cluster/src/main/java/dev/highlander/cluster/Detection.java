package dev.highlander.cluster;

import java.time.Duration;

/**
 * How soon a frozen or unreachable node counts as failed. A killed process is noticed at once with any setting.
 *
 * <p>With a short time, other nodes take over sooner, but a busy machine is more often mistaken for a dead one.
 *
 * <p>The time that a suspected node has to answer follows the wall clock, so a step of that clock lengthens or skips it. A merge waits up
 * to 5 s more for a member that does not answer, and each frozen peer delays a command by a second. Without a quorum, a node that was
 * frozen for two leases waits twice as long as a new one, unless it meets others.
 */
public enum Detection {
    /** Suspects a node after two seconds. Use it for machines in one rack that are not overloaded. */
    QUICK,
    /** Suspects a node after five seconds. */
    NORMAL,
    /** Suspects a node after twenty seconds. Use it for networks and machines that pause. */
    PATIENT;

    /** How long a node may be silent before it is suspected. This is also the default lease. */
    public Duration silence() {
        return timings().silence();
    }

    Timings timings() {
        return switch (this) {
            case QUICK -> timings(2000, 500, 500, 500, 1500, 1000);
            case NORMAL -> timings(5000, 1000, 1000, 1000, 3000, 2000);
            case PATIENT -> timings(20_000, 4000, 2000, 5000, 15_000, 3000);
        };
    }

    private static Timings timings(int silence, int heartbeat, int verify, int mergeMin, int mergeMax, int join) {
        return new Timings(
                Duration.ofMillis(silence),
                Duration.ofMillis(heartbeat),
                Duration.ofMillis(verify),
                Duration.ofMillis(mergeMin),
                Duration.ofMillis(mergeMax),
                Duration.ofMillis(join));
    }
}

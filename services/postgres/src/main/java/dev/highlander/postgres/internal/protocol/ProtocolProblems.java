package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import java.time.Duration;

/** The reasons for which the protocol stops trusting a session. */
public final class ProtocolProblems {
    private ProtocolProblems() {}

    public static Problem inRecovery() {
        return new Problem(
                "IN_RECOVERY",
                "The server is a standby or is recovering, so its locks do not exclude nodes on the primary, and its records may be outdated.",
                "Connect to the primary (in a URL with several hosts: targetServerType=primary), not through a proxy that sends reads to replicas.");
    }

    public static Problem leaseDiffers(Lease ours, long theirsMillis) {
        return new Problem(
                "LEASE_DIFFERS",
                "Another node in this namespace has a lease of " + Intervals.words(Duration.ofMillis(theirsMillis))
                        + ", and this one of " + Intervals.words(ours.length())
                        + ", so one of them would take over from the other too soon.",
                "Give every node of the namespace the same lease. To change the lease, stop all nodes first.");
    }

    public static Problem lockGone() {
        return new Problem(
                "LOCK_GONE",
                "The server says that this session does not hold the locks that it was granted.",
                "Find what runs DISCARD ALL or pg_advisory_unlock_all() on this node's session, such as a pooler or other code that uses the same connection.");
    }

    public static Problem deaf() {
        return new Problem(
                "DEAF",
                "The server did not deliver this session's own notification.",
                "Find what runs UNLISTEN or DISCARD ALL on this node's session, such as a connection pooler.");
    }
}

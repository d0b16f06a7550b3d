package dev.highlander.postgres;

import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Intervals;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * The times that follow from a lease on Postgres: when a child is stopped, how long the next node takes at most to
 * start its own, and what that costs. The protocol uses the same numbers.
 *
 * <p>They do not include round trips to the server, the start of the child, and delays of threads on a loaded machine. After
 * a failover behind a name, they do not include the time for which the JVM remembers the old address, 30 s by default.
 *
 * @param lease this node's lease
 * @param longest the longest lease of any node of the namespace, as the ledger records it. Without a ledger, it equals
 *     {@code lease}
 */
public record PostgresBounds(Lease lease, Lease longest) {
    private static final long SECOND = 1_000_000_000L;
    /**
     * Checks the order of the leases.
     *
     * @throws IllegalArgumentException if {@code lease} is longer than {@code longest}
     */
    public PostgresBounds {
        if (lease.nanos() > longest.nanos()) {
            throw new IllegalArgumentException(
                    "A lease of " + lease.length().toMillis() + " ms exceeds the longest lease of the namespace, "
                            + longest.length().toMillis() + " ms. Pass the longer one as longest.");
        }
    }

    /** Creates the bounds for nodes that all have the same lease. */
    public PostgresBounds(Lease lease) {
        this(lease, lease);
    }

    /** The longest time from one try of a free key to the next. */
    public Duration longestPoll() {
        return Duration.ofNanos(Intervals.jittered(Intervals.poll(lease), 1));
    }

    /** The latest beginning of the stop after a loss, counted from the sending of the last confirmed check. */
    public Duration stopBegins() {
        return Duration.ofNanos(lease.nanos() - lease.stopBudget() - lease.margin());
    }

    /** The longest time that a child has to stop after a loss before it is killed, whatever its grace. */
    public Duration stopBudget() {
        return Duration.ofNanos(lease.stopBudget());
    }

    /** The time by which the child is dead, counted from the sending of the last confirmed check. */
    public Duration childIsDead() {
        return lease.length();
    }

    /**
     * The longest wait of a new holder if nothing proves that the earlier child is down. A key's very first start waits
     * too.
     */
    public Duration settle() {
        return Duration.ofNanos(longest.settle());
    }

    /** The takeover after a clean stop, counted from the child's end. It is zero, because round trips are not counted. */
    public Duration takeoverAfterCleanStop() {
        return Duration.ZERO;
    }

    /** The takeover after a crash, which the node's kernel reports to the server: a poll, and the settle. */
    public Duration takeoverAfterCrash() {
        return longestPoll().plus(settle());
    }

    /**
     * The takeover after a freeze, a reset of the machine, or a cut of its network, counted from when the last confirmed
     * check was sent. It holds in every case; {@link #takeoverAfterAnnouncedSilence} is the usual one.
     *
     * <pre>
     *   0.2   leases   the next check is sent; the server gets it, and its reply is lost
     * + 1.1   leases   the server ends the silent session
     * + 1.5   s        a poll
     * + 1.25  leases   the settle
     * </pre>
     */
    public Duration takeoverAfterSilence() {
        return Duration.ofNanos(longest.heartbeat()).plus(deadSession()).plus(takeoverAfterCrash());
    }

    /**
     * The same takeover if the holder announced its heartbeats, and the next node heard them without interruption. The settle
     * then runs while the server waits:
     *
     * <pre>
     *   0.2   leases   the next check is sent; the server announces it, and its reply is lost
     * + the longer of
     *   1.1   leases   the server ends the silent session, and a poll
     *   1.25  leases   the settle
     * </pre>
     *
     * @see PostgresLocks.Builder#quietHeartbeats()
     */
    public Duration takeoverAfterAnnouncedSilence() {
        Duration free = deadSession().plus(longestPoll());
        return (free.compareTo(settle()) > 0 ? free : settle()).plusNanos(longest.heartbeat());
    }

    /** How long the server keeps a session after its last statement if nothing tells it that the node is gone. */
    private Duration deadSession() {
        return Duration.ofMillis(Intervals.silenceMillis(longest));
    }

    /**
     * The takeover after no node could reach the server, counted from when it is reachable again. It takes the longer of
     * these two sums, plus the settle:
     *
     * <pre>
     *   1.1   leases   the server ends the session that the holder has lost
     * + 1.5   s        a poll
     *
     *   0.3   leases   an attempt to connect fails that began too early, for each of the {@code hosts}
     * + 1.5   s        a pause before the next attempt
     * </pre>
     */
    public Duration takeoverAfterOutage(int hosts) {
        Duration free = deadSession().plus(longestPoll());
        Duration connected = Intervals.connectLimit(lease).multipliedBy(hosts).plus(longestPause());
        return (free.compareTo(connected) > 0 ? free : connected).plus(settle());
    }

    private static Duration longestPause() {
        return Duration.ofNanos(Intervals.jittered(Intervals.MAX_RETRY_NANOS, 1));
    }

    /**
     * The takeover after a restart of the server, counted from when it accepts connections again. A restart ends all
     * sessions, so this is a pause before the next attempt to connect, and the settle.
     */
    public Duration takeoverAfterRestart() {
        return longestPause().plus(settle());
    }

    /**
     * The takeover after the promotion of a standby, counted from when it accepts connections as the primary. This is one
     * attempt to connect, and the settle. In that attempt, each of the {@code hosts} but the last may time out.
     */
    public Duration takeoverAfterPromotion(int hosts) {
        return takeoverAfterRestart().plus(Intervals.connectLimit(lease).multipliedBy(hosts - 1L));
    }

    /** Returns these bounds as a guarantee, for a URL with the given number of {@code hosts}. */
    public Guarantee guarantee(int hosts) {
        Map<Mishap, Duration> takeover = new EnumMap<>(Mishap.class);
        takeover.put(Mishap.CLEAN_STOP, takeoverAfterCleanStop());
        takeover.put(Mishap.CRASH, takeoverAfterCrash());
        takeover.put(Mishap.HANG, takeoverAfterSilence());
        takeover.put(Mishap.PARTITION, takeoverAfterSilence());
        takeover.put(Mishap.RESTART, takeoverAfterRestart());
        takeover.put(Mishap.OUTAGE, takeoverAfterOutage(hosts));
        takeover.put(Mishap.PROMOTION, takeoverAfterPromotion(hosts));
        return new Guarantee(true, true, Optional.of(lease), new Bounds(takeover, Optional.of(worstOverlap())));
    }

    /** How long two children can run at once: not at all, under the assumptions of {@link PostgresLocks}. */
    public Duration worstOverlap() {
        return Duration.ZERO;
    }

    /** The longest time that closing the locks takes after the last child has ended. */
    public Duration longestRelease() {
        return lease.length();
    }

    /** The statements per second that an idle node sends while it runs a child. Each may send a notification. */
    public double statementsPerSecondRunning() {
        return (double) SECOND / lease.heartbeat();
    }

    /** The statements per second that an idle standby sends. */
    public double statementsPerSecondStandingBy() {
        return (double) SECOND / Intervals.idleHeartbeat(lease) + (double) SECOND / Intervals.poll(lease);
    }

    /** Connections of a node, whatever the number of its keys. */
    public int connections() {
        return 1;
    }

    /**
     * Returns the longest lease with which another node's child starts within {@code takeover}, whatever happens to one
     * node. The result may be shorter than {@link Lease#MIN}.
     */
    public static Duration longestLeaseFor(Duration takeover) {
        // The worst takeover is 2.55 leases and a poll. A poll takes 1.5 s for a lease of 2 s or more, and 0.75 of a
        // shorter lease.
        long nanos = takeover.toNanos();
        long longer = (long) ((nanos - Intervals.MAX_JITTER * SECOND) / 2.55);
        long length = longer >= 2 * SECOND ? longer : Math.min(2 * SECOND - 1, (long) (nanos / 3.3));
        return Duration.ofMillis(Math.max(0, length / 1_000_000));
    }
}

package dev.highlander.jdbc.internal.protocol;

import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Computes the guarantee that follows from the rules. */
public final class JdbcBounds {
    private JdbcBounds() {}

    /** {@code longestLease} is the longest lease that the tables allow, in nanoseconds. */
    public static Guarantee guarantee(TableRules rules, long longestLease) {
        long lease = rules.lease().nanos();
        // Other nodes read the last beat within one poll. They then wait until the life counts as dead.
        long silent = rules.poll() + rules.deadAfter(lease);
        Map<Mishap, Duration> takeover = new EnumMap<>(Mishap.class);
        takeover.put(Mishap.CLEAN_STOP, Duration.ofNanos(rules.poll()));
        takeover.put(Mishap.CRASH, Duration.ofNanos(silent));
        // One more heartbeat may arrive, whose reply is lost.
        takeover.put(Mishap.HANG, Duration.ofNanos(rules.lease().heartbeat() + silent));
        takeover.put(Mishap.PARTITION, Duration.ofNanos(rules.lease().heartbeat() + silent));
        // A pause before the next attempt to connect, and the first wait.
        Duration restarted = Duration.ofNanos(rules.poll() + rules.deadAfter(longestLease));
        takeover.put(Mishap.RESTART, restarted);
        takeover.put(Mishap.OUTAGE, restarted);
        takeover.put(Mishap.PROMOTION, restarted);
        return new Guarantee(true, true, Optional.of(rules.lease()), new Bounds(takeover, Optional.of(Duration.ZERO)));
    }
}

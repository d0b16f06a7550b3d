package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.ClusterSettings;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Computes the guarantee that the settings of a cluster give. */
record ClusterBounds(ClusterSettings settings, Timings timings) {
    Guarantee guarantee() {
        boolean quorum = settings.hasQuorum();
        Map<Mishap, Duration> takeover = new EnumMap<>(Mishap.class);
        takeover.put(Mishap.CLEAN_STOP, Duration.ZERO);
        takeover.put(Mishap.CRASH, crash().plus(settle()));
        takeover.put(Mishap.HANG, silence().plus(settle()));
        takeover.put(Mishap.PARTITION, silence().plus(settle()));
        return new Guarantee(
                quorum,
                quorum,
                Optional.of(settings.lease()),
                new Bounds(takeover, quorum ? Optional.of(Duration.ZERO) : Optional.empty()));
    }

    /**
     * The port of a dead process refuses connections at once. If that check fails, JGroups verifies the member like a silent one.
     */
    private Duration crash() {
        return DeathCheck.TIMEOUT.plus(verify());
    }

    /**
     * JGroups looks for missing heartbeats once in each heartbeat interval, so it may notice a silence one interval late. The
     * heartbeat may also have waited in a queue while a view was being confirmed.
     */
    private Duration silence() {
        return timings.silence()
                .plus(timings.heartbeat())
                .plus(timings.installed())
                .plus(verify());
    }

    /** JGroups checks for an answer once in each period, so it may take two. */
    private Duration verify() {
        return timings.verify().multipliedBy(2);
    }

    private Duration settle() {
        return settings.hasQuorum() ? Duration.ofNanos(settings.lease().settle()) : Duration.ZERO;
    }
}

package dev.highlander.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.SHARED_LOOPBACK;
import org.jgroups.protocols.SHARED_LOOPBACK_PING;
import org.jgroups.stack.Protocol;

/** A network inside this JVM that can be split. */
final class Loopback {
    /** The shortest times that a busy machine can keep. */
    static final Timings FAST = new Timings(
            Duration.ofMillis(2000),
            Duration.ofMillis(400),
            Duration.ofMillis(300),
            Duration.ofMillis(100),
            Duration.ofMillis(300),
            Duration.ofMillis(1000));

    /** For tests in which no node falls silent. No busy machine pauses for so long. The lease is as long. */
    static final Timings PATIENT = withSilence(Duration.ofSeconds(30));

    private final Map<String, DISCARD> filters = new ConcurrentHashMap<>();

    /** Like {@link #FAST}, but a node may be silent for another time. */
    static Timings withSilence(Duration silence) {
        return new Timings(silence, FAST.heartbeat(), FAST.verify(), FAST.mergeMin(), FAST.mergeMax(), FAST.join());
    }

    Supplier<List<Protocol>> transport(String node) {
        return () -> {
            DISCARD filter = new DISCARD();
            filters.put(node, filter);
            return List.of(new SHARED_LOOPBACK(), filter, new SHARED_LOOPBACK_PING());
        };
    }

    /** Drops all messages between the two sides from now on. */
    void split(List<String> here, List<String> there) {
        for (String one : here) {
            for (String other : there) {
                ignore(one, other);
                ignore(other, one);
            }
        }
    }

    private void ignore(String listener, String speaker) {
        DISCARD filter = filters.get(listener);
        DISCARD other = filters.get(speaker);
        filter.addIgnoreMember(other.getAddress());
    }

    void heal() {
        filters.values().forEach(DISCARD::resetIgnoredMembers);
    }
}

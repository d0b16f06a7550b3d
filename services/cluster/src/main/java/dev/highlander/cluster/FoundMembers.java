package dev.highlander.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.StreamSupport;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.protocols.PingData;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Responses;
import org.jspecify.annotations.Nullable;

/**
 * Forgets members that left while this node tried to join. JGroups keeps every member that any attempt has found, and asks
 * former coordinators again and again. A node would wait for them for minutes although no other node is running.
 *
 * <p>A member is forgotten once it has been silent for the timeout of failure detection.
 */
final class FoundMembers extends Protocol {
    private final long silenceNanos;
    private final LongSupplier clock;
    private final Map<Address, Long> heardAt = new HashMap<>();

    /** The result of the first attempt, to which JGroups adds the members that later attempts find. */
    private @Nullable Responses all;

    private @Nullable Responses latest;
    private long askedAt;

    FoundMembers(Timings timings, LongSupplier clock) {
        this.silenceNanos = timings.silence().toNanos();
        this.clock = clock;
    }

    /** Needs no lock, because only the joining thread sends the events that are handled here. */
    @Override
    public Object down(Event event) {
        if (event.getType() == Event.CONNECT) {
            all = null;
            latest = null;
            heardAt.clear();
        }
        if (event.getType() != Event.FIND_INITIAL_MBRS) {
            return down_prot.down(event);
        }
        long now = clock.getAsLong();
        if (all != null && latest != null) {
            latest.forEach(member -> heardAt.put(member.getAddress(), askedAt));
            forgetSilent(all, now);
        }
        askedAt = now;
        Object found = down_prot.down(event);
        if (found instanceof Responses responses) {
            latest = responses;
            all = all == null ? responses : all;
        }
        return found;
    }

    private void forgetSilent(Responses members, long now) {
        List<PingData> present = StreamSupport.stream(members.spliterator(), false)
                .filter(member -> now - heardAt.getOrDefault(member.getAddress(), now) < silenceNanos)
                .toList();
        members.clear();
        present.forEach(member -> members.addResponse(member, true));
    }
}

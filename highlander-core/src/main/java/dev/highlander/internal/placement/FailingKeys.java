package dev.highlander.internal.placement;

import static dev.highlander.time.Time.plus;

import dev.highlander.internal.placement.PlacementMachine.Action;
import dev.highlander.internal.placement.PlacementMachine.Part;
import dev.highlander.internal.placement.PlacementMachine.Peer;
import dev.highlander.internal.placement.PlacementMachine.Stage;
import dev.highlander.lock.Key;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Hands a key to a standby if one of its jobs keeps failing here, because the cause may be this process, such as a leaked pool. Part of a
 * {@link PlacementMachine}.
 *
 * <ul>
 *   <li>The key leaves only while a standby answers. Otherwise its ticks would wait for nobody.
 *   <li>The job may fail everywhere. So after each move, this node waits twice as long before it moves that key again.
 * </ul>
 */
final class FailingKeys {

    /** A standby with a single key says nothing until it is asked, and a dead one says nothing either. */
    private static final long ASK_NANOS = 10_000_000_000L;

    private static final long FIRST_REST_NANOS = 60_000_000_000L;
    private static final long MAX_REST_NANOS = 24 * 60 * FIRST_REST_NANOS;

    private record Rest(long length, long until) {}

    private final PlacementMachine machine;
    private final Map<Key, Rest> rests = new HashMap<>();

    /** The keys that leave as soon as their jobs are idle. */
    private Set<Key> leaving = Set.of();

    private long askedAt = Long.MIN_VALUE;

    FailingKeys(PlacementMachine machine) {
        this.machine = machine;
    }

    void on(List<Part> open, Collection<Peer> peers, long now) {
        rests.values().removeIf(rest -> now >= plus(rest.until, MAX_REST_NANOS));
        Set<Key> next = new HashSet<>();
        for (Part part : open) {
            boolean wasLeaving = leaving.contains(part.key());
            if (wasLeaving && part.stage() != Stage.RUNS) {
                rest(part.key(), now);
            }
            if (shouldMove(part, now)) {
                ask(now);
                // An earlier answer stays good, because the machine forgets a peer that ignores the new question.
                if (peers.stream().anyMatch(peer -> peer.wants(part) && (wasLeaving || peer.heardAt >= askedAt))) {
                    next.add(part.key());
                }
            }
            if (next.contains(part.key()) != wasLeaving) {
                machine.act(new Action.LeaveWhenIdle(part.key(), !wasLeaving));
            }
        }
        leaving = next;
    }

    /** A key whose rest ends stays until the next call, which the next failed run causes at the latest. */
    private boolean shouldMove(Part part, long now) {
        Rest rest = rests.get(part.key());
        return part.failures().isHere() && part.stage() == Stage.RUNS && (rest == null || now >= rest.until);
    }

    private void ask(long now) {
        if (now >= askedAt + ASK_NANOS) {
            askedAt = now;
            machine.askAgain();
        }
        machine.wakeBy(askedAt + ASK_NANOS);
    }

    private void rest(Key key, long now) {
        Rest last = rests.get(key);
        long length = last == null ? FIRST_REST_NANOS : Math.min(2 * last.length, MAX_REST_NANOS);
        rests.put(key, new Rest(length, plus(now, length)));
    }
}

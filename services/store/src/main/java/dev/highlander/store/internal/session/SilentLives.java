package dev.highlander.store.internal.session;

import dev.highlander.store.internal.protocol.ParsedRecord;
import dev.highlander.store.internal.protocol.RecordNames;
import dev.highlander.store.spi.Item;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The lives whose lease had run out by the wall clock when this node first saw the store. No message should say that such a node holds
 * a key. If only a clock is wrong, the next heartbeat shows that. No lock depends on this.
 */
final class SilentLives {
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private boolean hasListed;

    void listed(List<Item> items, Instant now) {
        for (Item item : hasListed ? List.<Item>of() : items) {
            if (RecordNames.isLife(item.name())
                    && now.getEpochSecond() - lastHeartbeat(item).getEpochSecond()
                            > item.content().seconds()) {
                silent.add(item.name() + item.version());
            }
        }
        hasListed = true;
    }

    /** Whether this life of a holder is still silent. The first such answer is logged, because it explains a wait. */
    boolean has(ParsedRecord life) {
        boolean isSilent = silent.contains(life.name() + life.item().version());
        if (isSilent && logged.add(life.name())) {
            Troubles.LOG.log(
                    System.Logger.Level.INFO,
                    "The last holder, " + life.node() + ", has sent no heartbeat since " + lastHeartbeat(life.item())
                            + ". Another node can take its keys after it has seen no heartbeat for 1.25 leases.");
        }
        return isSilent;
    }

    private static Instant lastHeartbeat(Item life) {
        return Instant.ofEpochSecond(life.content().written() / 1_000_000);
    }
}

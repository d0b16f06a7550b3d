package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.Map;

/**
 * An elector such as that of client-go. It takes a key that has no holder, or that has not changed for the time in its record. It keeps
 * all facts, and works for two thirds of its lease after each write.
 */
final class SimElector {
    private static final String NAME = "elector";
    private static final long SECOND = 1_000_000_000L;

    final long lease;
    private final SimWorld world;
    private final SimStore store;
    private final String key;
    private Item seen;
    private long seenAt;
    private long worksUntil;

    SimElector(SimWorld world, SimStore store, String key) {
        this.world = world;
        this.store = store;
        this.key = key;
        this.lease = world.chance(0.7) ? 3 * L / 2 : 3 * L;
    }

    void poll() {
        if (world.isCalm()) {
            return;
        }
        world.at(world.now() + world.upTo(world.chance(0.05) ? 4 * L : L / 3), this::poll);
        look();
    }

    void look() {
        Item item = store.records().get(key);
        if (item == null) {
            write(new Action.Create(key, content(NAME, lease, Map.of())));
            return;
        }
        if (!item.equals(seen)) {
            seen = item;
            seenAt = world.now();
        }
        Content old = item.content();
        boolean isOwn = old.holder().equals(NAME);
        // It releases without waiting for its work. That is only safe if the work ends within our own lease.
        if (isOwn && worksUntil <= world.now() + L && world.chance(0.3)) {
            store.execute(store.serverOf(null), new Action.Replace(item, content("", SECOND, old.facts())));
            seen = null;
        } else if (isOwn
                || (old.holder().isEmpty() ? world.chance(0.5) : world.now() - seenAt > old.seconds() * SECOND / 1.1)) {
            write(new Action.Replace(item, content(NAME, lease, old.facts())));
        }
    }

    private Content content(String holder, long duration, Map<String, String> facts) {
        return new Content(holder, 0, world.now() / 1000, duration / SECOND, facts);
    }

    private void write(Action.Write write) {
        store.execute(store.serverOf(null), write);
        world.judge.runs(this, key, NAME);
        worksUntil = world.now() + lease * 2 / 3;
        world.at(worksUntil, () -> {
            if (world.now() >= worksUntil) {
                world.judge.stops(this, key, world.now());
            }
        });
    }
}

package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;

import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A store without watches, whose views come from the real {@link Poll}. A cursor reads each record at a moment of its own. */
final class SimPolling extends SimStore {
    private static final long INTERVAL = L / 50;
    static final long IDLE_INTERVAL = 3 * L / 40;

    private final Map<SimNode, Follower> followers = new HashMap<>();
    private final Map<SimNode, Long> losesKeysUntil = new HashMap<>();
    private final NavigableMap<Long, SimRecords> history = new TreeMap<>(Map.of(0L, SimRecords.NONE));

    SimPolling(SimWorld world) {
        super(world);
    }

    @Override
    void write(SimNode node, List<Action.Write> writes, Consumer<Optional<Item>> reply) {
        if (RecordNames.isLife(writes.get(0).name()) || !losesKeys(node)) {
            super.write(node, writes, reply.andThen(any -> followers.get(node).wrote()));
        }
    }

    /** The node can't take back a key that is deleted now. Its view ends soon, so that the next one may show the key again. */
    void turnBack(SimNode node) {
        losesKeysUntil.put(node, world.troubleFor(L));
        if (world.has(Fault.DELETE_KEY)) {
            tamper(false, true);
        }
        world.at(world.now() + world.upTo(L / 2), () -> breakWatches(node, 0));
    }

    @Override
    void follow(SimNode node, long number) {
        Follower follower = new Follower(node, number);
        followers.put(node, follower);
        follower.carryOut(Poll.Next.READ_LIVES);
    }

    @Override
    void breakWatches(SimNode node, double oddsOfSilence) {
        for (Follower follower : followers.values()) {
            follower.isBroken |= node == null || node == follower.node;
        }
    }

    private boolean losesKeys(SimNode node) {
        return world.now() < losesKeysUntil.getOrDefault(node, 0L);
    }

    private final class Follower implements Store.Viewer {
        final SimNode node;
        final long number;
        final Poll poll = new Poll(this);
        /** The records of a deposed server that this view reads, or null. */
        final SimRecords outdated;

        final Map<String, Item> fetched = new TreeMap<>();

        SimRecords shown;
        List<Item> earlyKeys;
        long pause;
        boolean isPaused;
        boolean hasWritten;
        boolean isBroken;

        Follower(SimNode node, long number) {
            this.node = node;
            this.number = number;
            this.outdated = losesKeys(node) || world.happens(Fault.VIEW_GOES_BACK, 0.3)
                    ? history.floorEntry(world.now() - world.upTo(world.chance(0.7) ? L : 5 * L))
                            .getValue()
                    : null;
            if (outdated != null) {
                world.at(world.troubleFor(world.upTo(L)), () -> isBroken = true);
            }
        }

        void wrote() {
            hasWritten = true;
            resume(pause);
        }

        void resume(long after) {
            if (isPaused && pause == after) {
                isPaused = false;
                Poll.Next next = poll.resume(hasWritten);
                hasWritten = false;
                carryOut(next);
            }
        }

        void carryOut(Poll.Next next) {
            boolean swaps = world.mistakes.contains(Mutant.KEYS_BEFORE_LIVES);
            if (next == Poll.Next.PAUSE) {
                isPaused = true;
                long mine = ++pause;
                world.at(world.now() + (hasWritten ? 0 : poll.isIdle() ? IDLE_INTERVAL : INTERVAL), () -> resume(mine));
            } else if (next == Poll.Next.READ_KEYS && swaps) {
                carryOut(poll.keys(earlyKeys));
            } else if (next == Poll.Next.READ_KEYS) {
                read(false, keys -> carryOut(poll.keys(compared(keys))));
            } else if (swaps) {
                read(false, keys -> {
                    earlyKeys = keys;
                    read(true, lives -> carryOut(poll.lives(lives)));
                });
            } else {
                read(true, lives -> carryOut(poll.lives(lives)));
            }
        }

        /** Updates the node's copy of the keys by their differences, as on MongoDB. An edit by hand keeps the time of the write. */
        List<Item> compared(List<Item> stored) {
            fetched.keySet().retainAll(stored.stream().map(Item::name).toList());
            boolean missesEdits = world.mistakes.contains(Mutant.POLL_MISSES_EDITS);
            for (Item key : stored) {
                fetched.merge(
                        key.name(),
                        key,
                        (old, next) -> missesEdits
                                        && old.content().written()
                                                == next.content().written()
                                ? old
                                : next);
            }
            return List.copyOf(fetched.values());
        }

        void read(boolean lives, Consumer<List<Item>> then) {
            world.at(world.now() + world.delay(), () -> readAfter("", lives, new ArrayList<>(), then));
        }

        /** The cursor goes by names, so it misses a record that is created behind it. */
        void readAfter(String last, boolean lives, List<Item> found, Consumer<List<Item>> then) {
            if (!node.follows(number)) {
                return;
            }
            boolean hangs = node.isDeaf() || !isUp();
            if (hangs || isBroken) {
                world.at(world.now() + (hangs ? node.lease.replyLimit() : 0), () -> node.viewEnds(number));
                return;
            }
            history.put(world.now(), records());
            for (Item item : (outdated == null ? records() : outdated).items().values()) {
                if (RecordNames.isLife(item.name()) == lives && item.name().compareTo(last) > 0) {
                    found.add(item);
                    // The moment after a holder has read its key matters most.
                    boolean holds = node.works(item.name())
                            && !node.undisturbed().isEmpty()
                            && world.nodes().contains(node);
                    boolean stalls = world.happens(Fault.OLD_VIEWS, holds ? 0.2 / world.keys.size() : 0.003);
                    if (stalls && holds) {
                        world.strike(node);
                    }
                    long next = stalls ? world.troubleFor(world.upTo(L / 3)) : world.now() + world.delay() / 20;
                    world.at(next, () -> readAfter(item.name(), lives, found, then));
                    return;
                }
            }
            then.accept(found);
        }

        @Override
        public void all(List<Item> items) {
            changed(items, List.of());
        }

        @Override
        public void changed(List<Item> items, List<String> deleted) {
            SimRecords before = shown;
            shown = before == null ? SimRecords.NONE : before;
            items.forEach(item -> shown = shown.with(item));
            deleted.forEach(name -> shown = shown.without(name));
            node.sees(number, before, shown);
        }
    }
}

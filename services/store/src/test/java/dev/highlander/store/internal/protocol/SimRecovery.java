package dev.highlander.store.internal.protocol;

import static dev.highlander.store.internal.protocol.SimWorld.L;

import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.List;

/** Checks a world whose faults are over: all keys run, nodes fall idle, and one more mishap costs no more than its bound. */
final class SimRecovery {
    /** The bounds leave out round trips and the delays of threads. */
    private static final long TRIPS = 30 * SimWorld.MAX_DELAY;

    private final SimWorld world;
    private final StoreRules rules;

    SimRecovery(SimWorld world) {
        this.world = world;
        this.rules = new StoreRules(Lease.of(Duration.ofNanos(world.longestLease())));
    }

    void check() {
        world.pass(bound(Mishap.OUTAGE));
        expect(allRun(world.nodes()), "a key does not run after the faults");
        world.pass(2 * bound(Mishap.CRASH));
        expect(world.closed().stream().allMatch(SimNode::isGone), "a closed node has not finished");
        checkIdle();
        checkShortOutage();
        boolean kills = world.has(Fault.CERTIFICATES) && world.chance(0.5);
        strike(kills ? Mishap.CRASH : world.oneOf(List.of(Mishap.values())));
    }

    /** By a clock that is 10 % slow. */
    private long bound(Mishap mishap) {
        return (long) (rules.guarantee()
                                .bounds()
                                .takeoverAfter(mishap)
                                .orElseThrow()
                                .toNanos()
                        / 0.9)
                + trips();
    }

    private long trips() {
        return TRIPS + (world.store instanceof SimPolling ? SimPolling.IDLE_INTERVAL : 0);
    }

    private boolean allRun(List<SimNode> nodes) {
        return world.keys.stream().allMatch(key -> nodes.stream().anyMatch(node -> node.works(key)));
    }

    private void checkIdle() {
        for (String name : world.store.records().items().keySet()) {
            expect(
                    world.keys.contains(name)
                            || name.contains(SimWorld.NEIGHBOUR)
                            || world.nodes().stream().anyMatch(node -> node.isOwnLife(name)),
                    name + " is left over");
        }
        int terms = world.judge.starts();
        world.nodes().forEach(node -> node.requests.clear());
        world.pass(2 * L);
        expect(world.judge.starts() == terms && allRun(world.nodes()), "a child has stopped without a fault");
        for (SimNode node : world.nodes()) {
            // The neighbour's old lives stand still much later.
            node.requests.removeIf(request ->
                    request instanceof Action.Write write && write.name().contains(SimWorld.NEIGHBOUR));
            boolean renews = world.has(Fault.FOREIGN_ELECTOR) && node.works(world.keys.get(0));
            long beats = (long) (2 * L * 1.1 / node.lease.heartbeat()) + 1;
            boolean onlyBeats = node.requests.stream()
                    .allMatch(request ->
                            request instanceof Action.Replace write && (renews || node.isOwnLife(write.name())));
            expect(onlyBeats && node.requests.size() <= (renews ? 2 : 1) * beats, node.name + " is not idle");
        }
    }

    /** An outage of 0.3 leases stops nothing, even if the store loses all records. Neither do two short ones in a row. */
    private void checkShortOutage() {
        boolean forgets =
                !world.has(Fault.FOREIGN_ELECTOR) && world.nodes().stream().noneMatch(node -> node.stopsOnOutage);
        List<List<Long>> before =
                world.nodes().stream().map(SimNode::undisturbed).toList();
        world.pass(world.upTo(L / 5));
        // The limit holds by the holder's clock, which may be 10 % fast. Many keys need more round trips.
        long longest = world.keys.size() > 2 ? L / 5 : (long) (0.3 * L / 1.1);
        for (long length : world.chance(0.5) ? List.of(longest) : List.of(longest / 3, longest / 3)) {
            world.store.refuse(length);
            if (forgets) {
                world.store.set(world.store.serverOf(null), SimRecords.NONE);
            }
            world.pass(length + world.upTo(L / 30));
        }
        world.pass(world.longestLease());
        expect(
                before.equals(world.nodes().stream().map(SimNode::undisturbed).toList()),
                "a short outage has stopped a child");
    }

    private void strike(Mishap mishap) {
        world.pass(world.upTo(L / 5));
        SimNode holder = world.nodes().stream()
                .filter(node -> node.works(world.keys.get(0)))
                .findFirst()
                .orElse(null);
        if (holder == null) {
            return;
        }
        world.trace(() -> mishap + " of " + holder.name);
        List<SimNode> others =
                world.nodes().stream().filter(node -> node != holder).toList();
        long from = world.now();
        boolean isCertified = mishap == Mishap.CRASH
                && holder.listens()
                && !holder.runsTree()
                && others.stream().anyMatch(SimNode::listens);
        switch (mishap) {
            case CLEAN_STOP -> holder.close(0);
            case CRASH -> holder.die();
            case HANG -> holder.freeze(10 * L, world.chance(0.5));
            case PARTITION -> {
                holder.cut(10 * L, world.chance(0.5));
                world.pass(2 * SimWorld.MAX_DELAY); // a view that is under way still confirms a heartbeat
            }
            case OUTAGE, RESTART, PROMOTION -> {
                long length = 2 * world.longestLease() + world.upTo(L);
                world.store.goDown(length);
                world.pass(length);
                from = world.now();
                holder.die();
                if (mishap != Mishap.OUTAGE && !world.hasWildClocks()) {
                    world.store.serverOf(null).records = SimRecords.NONE;
                }
            }
        }
        from = mishap == Mishap.HANG || mishap == Mishap.PARTITION ? holder.confirmedAt() : from;
        world.passUntil(from + (isCertified ? trips() : bound(mishap)), () -> allRun(others));
        expect(allRun(others), "a key does not run within the bound for " + mishap);
    }

    private void expect(boolean holds, String otherwise) {
        if (!holds) {
            world.judge.violated(otherwise);
        }
    }
}

package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.SimFault.Moment;
import dev.highlander.postgres.internal.protocol.SimPacket.Mishap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Two or three nodes in good weather, one of which has run its child for a while. */
final class SimCalm {
    final SimWorld world;
    final List<SimNode> nodes;
    final SimServer server;
    final SimJudge judge;
    final SimNode holder;
    private final SimWeather weather;
    private final Lease lease;
    private boolean started;
    private Runnable atCheck;

    SimCalm(long seed, SimOptions all, int count) {
        this(seed, all, count, Simulation.LEASE);
    }

    SimCalm(long seed, SimOptions all, int count, Lease lease) {
        this.lease = lease;
        world = new SimWorld(seed, false);
        SimOptions options =
                all.only(Set.of("node-1", "node-2", "node-3", all.kept() == SimKeeping.Kept.ALWAYS ? "ledger" : ""));
        weather = new SimWeather(world.chances("weather", 0), lease, options);
        weather.clearUp();
        server = new SimServer(world, weather, lease, options);
        server.watchedBy(new Checks());
        SimKeeping keeping = SimKeeping.of(options, world.chances("ledger", 0), lease, count);
        judge = new SimJudge(world);
        nodes = Stream.of("node-1", "node-2", "node-3")
                .limit(count)
                .map(name ->
                        new SimNode(world, weather, server, judge, options, keeping, name, List.of(options.key(1))))
                .toList();
        for (SimNode node : nodes) {
            node.onMoment((moment, who) -> started |= moment == Moment.STARTING);
            node.start();
        }
        untilNext();
        pass(world.chances("fault", 0).upTo(2 * lease.nanos()));
        holder = nodes.stream().filter(SimNode::hasChild).findFirst().orElseThrow();
    }

    /** Starts another node, which keeps no ledger. */
    SimNode join(String name, Lease lease) {
        SimKeeping keeping = new SimKeeping(Long.MAX_VALUE, Map.of(), lease, lease);
        SimNode node = new SimNode(world, weather, server, judge, holder.options(), keeping, name, holder.keys());
        node.start();
        return node;
    }

    void pass(long nanos) {
        long end = world.now() + nanos;
        while (!world.stepUntil(end, judge::timePassed)) {
            judge.look();
        }
    }

    Phase phase(SimNode node) {
        return node.protocol().phase(LockId.of(node.keys().get(0), SimServer.NAMESPACE));
    }

    /** Does that when the server has executed the holder's next check, and gives when the one before was sent. */
    long atNextCheck(Runnable what) {
        atCheck = what;
        while (atCheck != null) {
            world.stepUntil(Long.MAX_VALUE, () -> {});
        }
        return holder.singletons().get(0).latestHold().trueDeadBy() - lease.nanos();
    }

    /** Lets time pass until a child starts, and gives that time. */
    long untilNext() {
        started = false;
        return until(() -> started);
    }

    long until(BooleanSupplier isReached) {
        long timeout = world.now() + 10 * lease.nanos();
        while (!isReached.getAsBoolean()) {
            assertThat(world.stepUntil(timeout, () -> {})).as("time is up").isFalse();
        }
        return world.now();
    }

    private final class Checks implements SimServer.Watcher {
        @Override
        public Mishap executed(SimServer.Backend session, Request request) {
            if (atCheck != null
                    && request instanceof Request.Beat
                    && session.node().equals(holder.name())) {
                atCheck.run();
                atCheck = null;
            }
            return Mishap.NONE;
        }

        @Override
        public void announced(SimServer.Backend session, Request.LockAndToken term) {}

        @Override
        public void givenBack(SimServer.Backend session, LockId lock) {}

        @Override
        public void takenTwice(SimServer.Backend session, LockId lock) {}
    }
}

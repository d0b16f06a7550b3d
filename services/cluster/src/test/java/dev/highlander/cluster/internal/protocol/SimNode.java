package dev.highlander.cluster.internal.protocol;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.spi.Moment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A process with its clock, its protocol and its children. */
final class SimNode {
    final SimWorld world;
    final Peer peer;
    final String name;
    final ClusterSettings settings;
    final ClusterProtocol protocol;
    final Map<Long, SimChild> children = new HashMap<>();
    final Map<Long, ClusterKey> claims = new HashMap<>();
    final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    final List<Event> events = new ArrayList<>();
    private final double rate;
    private final long offset;
    private final long wallOffset;
    private final long bornAt;
    private long leap;
    private long asleep;
    boolean alive = true;
    boolean frozen;
    boolean leaving;
    boolean taking;
    long tickAt = Long.MAX_VALUE;

    SimNode(SimWorld world, Peer peer, String name, ClusterSettings settings) {
        this.world = world;
        this.peer = peer;
        this.name = name;
        this.settings = settings;
        this.rate = 1 + (world.random.nextDouble() * 2 - 1) * world.options.drift();
        this.offset = world.random.nextInt(1_000_000_000);
        this.wallOffset = world.random.nextInt(200_000) - 100_000L;
        this.bornAt = world.now;
        this.protocol = world.options
                .rules()
                .protocol(
                        settings, who(), nanos(), world.options.previousTokens().apply(world.random));
    }

    Who who() {
        return new Who(
                name,
                new UUID(peer.high(), peer.low()),
                settings.lease().length().toMillis(),
                settings.quorum());
    }

    long nanos() {
        return offset + (long) ((world.now - bornAt - asleep) * rate);
    }

    Moment moment() {
        return new Moment(nanos(), leap, 1_000_000_000_000L + world.now / 1000 + wallOffset);
    }

    /** The world's time at which this clock shows {@code nanos}, if the machine does not sleep meanwhile. */
    long whenItIs(long nanos) {
        return nanos == Long.MAX_VALUE ? Long.MAX_VALUE : world.now + (long) (Math.max(0, nanos - nanos()) / rate) + 1;
    }

    void slept(long length) {
        asleep += length;
        leap += (long) (length * rate);
    }

    boolean isOver(SimChild child) {
        return nanos() >= child.trust.deadBy(settings.lease().nanos(), leap);
    }

    @Override
    public String toString() {
        return name;
    }
}

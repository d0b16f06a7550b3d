package dev.highlander.drills.site;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.SentinelGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three Redis servers and three Sentinels. Servers and Sentinels reach each server by one shared wire. A node has wires of its own, first
 * to the Sentinels and then to the servers.
 */
public final class SentinelSite implements Site {
    /** By the port of the server. */
    private final Map<Integer, SilentProxy> shared = new HashMap<>();

    private final List<List<SilentProxy>> nodes = new ArrayList<>();
    private final SentinelGroup group;
    private @Nullable RedisServer deposed;

    /** Starts the servers. {@code settings} are further lines of each server's configuration. */
    public SentinelSite(String... settings) {
        group = SentinelGroup.start(
                port -> shared.computeIfAbsent(port, SilentProxy::new).port(), List.of(settings));
    }

    /** The Sentinels name the shared wires. A node that followed them could not be cut off, so its wires name its own. */
    @Override
    public List<SilentProxy> newWires() {
        Map<Integer, Integer> own = new HashMap<>();
        List<SilentProxy> toServers = new ArrayList<>();
        for (RedisServer server : group.servers()) {
            SilentProxy wire = new SilentProxy(server.port());
            toServers.add(wire);
            own.put(group.announcedPort(server), wire.port());
        }
        List<SilentProxy> wires = new ArrayList<>();
        group.sentinels().forEach(sentinel -> wires.add(new SilentProxy(sentinel.port(), own)));
        wires.addAll(toServers);
        nodes.add(wires);
        return wires;
    }

    @Override
    public List<Integer> ports() {
        return Stream.concat(group.sentinels().stream(), group.servers().stream())
                .map(RedisServer::port)
                .toList();
    }

    @Override
    public String url(List<Integer> ports) {
        return group.url(ports.subList(0, group.sentinels().size()));
    }

    @Override
    public void strike(Fault fault, String holder, List<SilentProxy> wires) {
        RedisServer primary = group.primary();
        switch (fault) {
            case FLUSH -> primary.command("FLUSHALL");
            case RESET_STATISTICS -> primary.command("CONFIG", "RESETSTAT");
            case REPLICA_ATTACHES -> {
                primary.command("CLIENT", "KILL", "TYPE", "replica");
                group.awaitMajority();
            }
            case PROMOTION -> {
                group.sentinels().get(0).command("SENTINEL", "FAILOVER", SentinelGroup.MASTER);
                group.awaitFailover(primary);
                group.awaitMajority();
            }
            case SPLIT -> {
                split(primary.port(), wires);
                group.awaitFailover(primary);
            }
            case CRASH -> {
                primary.crash();
                deposed = primary;
                group.awaitFailover(primary);
            }
            default -> throw new IllegalArgumentException("Sentinel has no drill for this: " + fault);
        }
    }

    /** The holder and the primary reach only each other. */
    private void split(int primary, List<SilentProxy> holder) {
        shared.values().stream().filter(wire -> wire.target() == primary).forEach(wire -> wire.silence(true, true));
        for (List<SilentProxy> node : nodes) {
            for (SilentProxy wire : node) {
                boolean crosses = node.equals(holder) != (wire.target() == primary);
                wire.silence(crosses, crosses);
            }
        }
    }

    /** The old primary comes back as a primary, and stays one until the Sentinels notice it. */
    @Override
    public void repair(Fault fault) throws InterruptedException {
        if (fault == Fault.CRASH && deposed != null) {
            deposed.startAgain();
        }
        shared.values().forEach(SilentProxy::heal);
        nodes.forEach(wires -> wires.forEach(SilentProxy::heal));
        group.awaitWhole();
        // A replica that attaches stops the child. The next fault must not be blamed for that.
        MachineClock.until(MachineClock.nanos() + MachineClock.millis(1000));
    }

    @Override
    public void close() {
        group.close();
        shared.values().forEach(SilentProxy::close);
    }
}

package dev.highlander.cluster.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A world of nodes, a network and time. The seed decides the order of all events.
 *
 * <p>Messages between two nodes arrive in order, after a while. During a split they wait, and may get lost.
 *
 * <p>Any node makes views of the nodes that it reaches. The numbers rise for each member. Some members install a view late
 * or never.
 *
 * <p>Nodes crash and come back as others. They freeze together with their child, and sleep with their clock.
 */
final class SimWorld {
    static final long MILLI = 1_000_000L;
    static final long SECOND = 1000 * MILLI;
    static final Lease LEASE = Lease.of(Duration.ofSeconds(1));

    private record Scheduled(long at, long order, Runnable what) {}

    final SimOptions options;
    final Random random;
    final List<SimNode> nodes = new ArrayList<>();
    final List<ClusterKey> keys = new ArrayList<>();
    final SimJudge judge;
    final @Nullable List<String> timeline;
    long now;

    private final PriorityQueue<Scheduled> events =
            new PriorityQueue<>((a, b) -> a.at != b.at ? Long.compare(a.at, b.at) : Long.compare(a.order, b.order));
    private final Map<String, Link> links = new LinkedHashMap<>();
    private final Map<Peer, Integer> side = new HashMap<>();
    private final Map<Peer, Long> lastView = new HashMap<>();
    private final ClusterSettings settings;
    private final int size;
    private long order;
    private long lastPeer;
    private long lastClaim;
    long count;

    SimWorld(long seed, SimOptions options, boolean traced) {
        this.options = options;
        this.random = new Random(seed * 31 + 17);
        this.timeline = traced ? new ArrayList<>() : null;
        int quorum = options.quorum() ? 2 + random.nextInt(2) : 0;
        this.settings = new ClusterSettings(LEASE, quorum, SECOND);
        this.size = options.crashLoop()
                ? 2 * quorum - 1
                : options.quorum()
                        ? (options.tooMany() ? 2 * quorum : Math.max(quorum, 2 * quorum - 1 - random.nextInt(2)))
                        : 2 + random.nextInt(4);
        for (int i = 0; i <= random.nextInt(3); i++) {
            keys.add(Cast.key("key-" + i));
        }
        this.judge = new SimJudge(this);
    }

    void log(String what) {
        if (timeline != null) {
            timeline.add(String.format("%9.3f %s", now / 1e9, what));
        }
    }

    void at(long when, Runnable what) {
        events.add(new Scheduled(Math.max(when, now), order++, what));
    }

    long chance(long max) {
        return (long) (random.nextDouble() * max);
    }

    /** Runs until {@code end}, or until there is a violation. */
    void runUntil(long end) {
        while (!events.isEmpty() && events.peek().at <= end && judge.violation() == null) {
            Scheduled next = events.poll();
            now = next.at;
            count++;
            next.what.run();
        }
        now = Math.max(now, end);
    }

    int size() {
        return size;
    }

    // Nodes.

    SimNode start() {
        Peer peer = new Peer(1 + random.nextInt(1000), ++lastPeer);
        SimNode node = new SimNode(this, peer, "node-" + lastPeer, settings);
        nodes.add(node);
        side.put(peer, 0);
        log("start " + node);
        for (ClusterKey key : keys) {
            for (int claims = random.nextInt(5) == 0 ? 2 : 1; claims > 0; claims--) {
                claim(node, key);
            }
        }
        view(List.of(node));
        return node;
    }

    void claim(SimNode node, ClusterKey key) {
        long claim = ++lastClaim;
        node.claims.put(claim, key);
        act(node, new Event.Claimed(claim, key));
    }

    List<SimNode> alive() {
        return nodes.stream().filter(node -> node.alive).toList();
    }

    void crash(SimNode node) {
        log("crash " + node);
        node.alive = false;
        node.children.values().forEach(judge::ended);
        node.children.clear();
        node.waiting.clear();
    }

    /** Ends the children of a node, and then the node, after its goodbye. */
    void leave(SimNode node) {
        log("leave " + node);
        node.leaving = true;
        node.claims.clear();
        act(node, new Event.Closed());
        List.copyOf(node.children.values()).forEach(child -> end(node, child));
    }

    void freeze(SimNode node, long length, boolean asleep) {
        if (node.frozen) {
            return;
        }
        node.frozen = true;
        log((asleep ? "sleep " : "freeze ") + node);
        at(now + length, () -> {
            if (!node.alive) {
                return;
            }
            node.frozen = false;
            if (asleep) {
                node.slept(length);
            }
            log("thaw " + node);
            // The watchdog checks the lease before the child's next step.
            List.copyOf(node.children.values()).stream().filter(node::isOver).forEach(child -> down(node, child));
            judge.look(node);
            act(node, new Event.Wake());
            while (!node.waiting.isEmpty()) {
                node.waiting.poll().run();
            }
        });
    }

    private void act(SimNode node, Event event) {
        act(node, () -> node.events.add(event));
    }

    /** Lets something happen on a node when it is not frozen. The node carries out the actions a moment later. */
    void act(SimNode node, Runnable what) {
        if (!node.alive) {
            return;
        }
        if (node.frozen) {
            node.waiting.add(() -> act(node, what));
            return;
        }
        what.run();
        if (!node.taking) {
            node.taking = true;
            at(now + chance(MILLI), () -> take(node));
        }
    }

    private void take(SimNode node) {
        if (node.frozen) {
            node.waiting.add(() -> take(node));
            return;
        }
        node.taking = false;
        if (!node.alive) {
            return;
        }
        List<Event> together = List.copyOf(node.events);
        node.events.clear();
        for (Action action : node.protocol.on(together, node.moment())) {
            carryOut(node, action);
        }
        if (node.protocol.isFinished()) {
            crash(node);
            return;
        }
        long tickAt = node.whenItIs(node.protocol.wakeAt());
        if (tickAt != Long.MAX_VALUE) {
            node.tickAt = tickAt;
            at(tickAt + chance(5 * MILLI), () -> {
                if (node.tickAt == tickAt) {
                    act(node, new Event.Wake());
                }
            });
        }
    }

    private void carryOut(SimNode node, Action action) {
        if (action instanceof Action.Send send) {
            send(node, send);
        } else if (action instanceof Action.Granted granted) {
            SimChild child =
                    new SimChild(granted.key(), granted.claim(), granted.hold(), granted.token(), granted.trust());
            if (!node.claims.containsKey(granted.claim()) || node.isOver(child)) {
                act(node, new Event.Released(granted.hold(), true));
                return;
            }
            log(node + " starts " + child.key + " " + child.token);
            node.children.put(child.hold, child);
            judge.follows(child, granted.previous());
            judge.started(node, child);
            watch(node, child);
            if (random.nextInt(3) == 0) {
                at(now + chance(3 * SECOND), () -> end(node, child));
            }
        } else if (action instanceof Action.Trusted trusted) {
            for (long hold : trusted.holds()) {
                SimChild child = node.children.get(hold);
                if (child != null && trusted.trust().at() > child.trust.at()) {
                    child.trust = trusted.trust();
                }
            }
        } else if (action instanceof Action.Lost lost) {
            log(node + " lost " + lost);
            SimChild child = node.children.get(lost.hold());
            if (child == null) {
                act(node, new Event.Released(lost.hold()));
            } else {
                judge.lost(lost.why());
                end(node, child);
            }
        } else if (action instanceof Action.Overlapping) {
            judge.receipt();
        } else if (action instanceof Action.Alarm alarm) {
            judge.alarm(alarm.problem().toString());
        }
    }

    /** Ends a child. That takes a while, but never longer than its lease. */
    private void end(SimNode node, SimChild child) {
        if (!child.stopping && node.alive) {
            child.stopping = true;
            at(now + chance(LEASE.stopBudget()), () -> act(node, () -> down(node, child)));
        }
    }

    private void watch(SimNode node, SimChild child) {
        long deadBy = child.trust.deadBy(LEASE.nanos(), node.moment().leap());
        at(node.whenItIs(deadBy), () -> {
            if (!node.alive || node.frozen || node.children.get(child.hold) != child) {
                if (node.frozen) {
                    node.waiting.add(() -> watch(node, child));
                }
            } else if (node.isOver(child)) {
                judge.lost(Loss.EXPIRED);
                down(node, child);
            } else {
                watch(node, child);
            }
        });
    }

    private void down(SimNode node, SimChild child) {
        if (node.children.remove(child.hold, child)) {
            judge.ended(child);
            log(node + " is down with " + child.key + " " + child.token);
            if (random.nextInt(10) == 0) {
                node.claims.remove(child.claim);
                act(node, new Event.Withdrawn(child.claim));
                at(now + chance(2 * SECOND), () -> {
                    if (node.alive) {
                        claim(node, child.key);
                    }
                });
            }
            act(node, new Event.Released(child.hold));
        }
    }

    // The network.

    /** The messages from one node to another, in order. */
    private static final class Link {
        private final SimNode from;
        private final SimNode to;
        private final ArrayDeque<Packet> packets = new ArrayDeque<>();
        private long lastArrival;

        Link(SimNode from, SimNode to) {
            this.from = from;
            this.to = to;
        }
    }

    private record Packet(long arrival, ClusterMessage message) {}

    private void send(SimNode from, Action.Send send) {
        judge.sent(send.message());
        SimNode to = nodes.stream()
                .filter(node -> node.peer.equals(send.to()))
                .findFirst()
                .orElseThrow();
        Link link = links.computeIfAbsent(from.name + ">" + to.name, name -> new Link(from, to));
        long delay = random.nextInt(20) == 0 ? chance(300 * MILLI) : chance(3 * MILLI);
        link.lastArrival = Math.max(link.lastArrival, now + delay);
        link.packets.add(new Packet(link.lastArrival, send.message()));
        at(link.lastArrival, () -> deliver(link));
    }

    private void deliver(Link link) {
        while (!link.packets.isEmpty() && link.packets.peek().arrival <= now && connected(link.from, link.to)) {
            ClusterMessage message = link.packets.poll().message;
            act(link.to, new Event.Heard(link.from.peer, message));
        }
    }

    void cut() {
        log("cut");
        alive().forEach(node -> side.put(node.peer, random.nextInt(2)));
        reconnect();
    }

    void mend() {
        log("mend");
        nodes.forEach(node -> side.put(node.peer, 0));
        reconnect();
    }

    /** Delivers the messages that waited for the end of a split, or loses all of them. */
    private void reconnect() {
        for (Link link : links.values()) {
            if (connected(link.from, link.to)) {
                if (random.nextBoolean()) {
                    link.packets.removeIf(packet -> packet.arrival <= now);
                }
                deliver(link);
            }
        }
    }

    boolean connected(SimNode one, SimNode other) {
        return side.get(one.peer).equals(side.get(other.peer));
    }

    // Views.

    /** The first member makes a view and installs it. The others install it when they hear of it. */
    void view(List<SimNode> members) {
        SimNode maker = members.get(0);
        if (maker.frozen || !maker.alive) {
            return;
        }
        long number = 1
                + members.stream()
                        .mapToLong(node -> lastView.getOrDefault(node.peer, 0L))
                        .max()
                        .orElse(0);
        ClusterView view = new ClusterView(
                new ViewId(number, maker.peer),
                members.stream().map(node -> node.peer).toList());
        log("view " + number + " of " + members);
        for (SimNode node : members) {
            long delay = node == maker ? 0 : random.nextInt(4) == 0 ? chance(400 * MILLI) : chance(5 * MILLI);
            at(
                    now + delay,
                    () -> act(node, () -> {
                        if (connected(maker, node) && lastView.getOrDefault(node.peer, 0L) < number) {
                            lastView.put(node.peer, number);
                            log(node + " installs " + number + " of " + maker);
                            node.events.add(new Event.Installed(node.peer, view));
                        }
                    }));
        }
    }
}

package dev.highlander.cluster.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A node with the real protocol, and a child that runs for as long as it may. */
final class ExploreNode {
    static final Lease LEASE = Lease.of(Duration.ofSeconds(1));
    /** Half a lease. A holder is confirmed at most twice in one lease. */
    static final long STEP = LEASE.nanos() / 2;

    /** Something that happens to a node at some time. */
    sealed interface Input {
        int time();

        record Wants(int time) implements Input {}

        record Installs(int time, ClusterView view) implements Input {}

        record Hears(int time, Peer from, ClusterMessage message) implements Input {}

        record Looks(int time) implements Input {}

        record ChildEnds(int time) implements Input {}

        /** The node is closed. Its child ends, and it says goodbye. */
        record Leaves(int time) implements Input {}
    }

    private final Peer peer;
    private final ClusterProtocol protocol;
    private final Map<Long, SimChild> children = new LinkedHashMap<>();
    private final List<Action.Send> sends = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();
    private boolean alarmed;

    ExploreNode(Peer peer, ClusterSettings settings, Rules rules) {
        this.peer = peer;
        this.protocol = rules.protocol(settings, Cast.who(peer, settings), 0);
    }

    private static Moment moment(int time) {
        return new Moment(time * STEP, 0, 1_000_000L);
    }

    void on(Input input) {
        Moment now = moment(input.time());
        if (input instanceof Input.Wants) {
            events.add(new Event.Claimed(1, Cast.KEY));
        } else if (input instanceof Input.Installs installs) {
            events.add(new Event.Installed(peer, installs.view()));
        } else if (input instanceof Input.Hears hears) {
            events.add(new Event.Heard(hears.from(), hears.message()));
        } else if (input instanceof Input.Looks) {
            List.copyOf(children.values()).stream()
                    .filter(child -> isOver(child, now))
                    .forEach(this::down);
            events.add(new Event.Wake());
        } else {
            if (input instanceof Input.Leaves) {
                events.add(new Event.Closed());
            }
            List.copyOf(children.values()).forEach(this::down);
        }
        while (!events.isEmpty()) {
            List<Event> together = List.copyOf(events);
            events.clear();
            protocol.on(together, now).forEach(action -> carryOut(action, now));
        }
    }

    private void carryOut(Action action, Moment now) {
        if (action instanceof Action.Send send) {
            sends.add(send);
        } else if (action instanceof Action.Granted granted) {
            SimChild child =
                    new SimChild(granted.key(), granted.claim(), granted.hold(), granted.token(), granted.trust());
            if (isOver(child, now)) {
                events.add(new Event.Released(child.hold));
            } else {
                children.put(child.hold, child);
            }
        } else if (action instanceof Action.Trusted trusted) {
            trusted.holds().stream()
                    .map(children::get)
                    .filter(child -> child != null && trusted.trust().at() > child.trust.at())
                    .forEach(child -> child.trust = trusted.trust());
        } else if (action instanceof Action.Lost lost) {
            SimChild child = children.get(lost.hold());
            if (child == null) {
                events.add(new Event.Released(lost.hold()));
            } else {
                child.stopping = true;
            }
        } else if (action instanceof Action.Alarm) {
            alarmed = true;
        }
    }

    private static boolean isOver(SimChild child, Moment now) {
        return now.at() >= child.trust.deadBy(LEASE.nanos(), 0);
    }

    private void down(SimChild child) {
        children.remove(child.hold);
        events.add(new Event.Released(child.hold));
    }

    List<Action.Send> takeSends() {
        List<Action.Send> taken = List.copyOf(sends);
        sends.clear();
        return taken;
    }

    boolean hasChild() {
        return !children.isEmpty();
    }

    /** Whether the node has reported something that a quorum excludes. */
    boolean isAlarmed() {
        return alarmed;
    }
}

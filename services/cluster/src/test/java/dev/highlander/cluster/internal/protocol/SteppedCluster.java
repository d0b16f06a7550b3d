package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.TWO_OF_THREE;

import dev.highlander.explore.StepLimit;
import dev.highlander.lock.Condition.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** For tests of whole nodes, with a clock that is turned by hand. Messages arrive at once. */
abstract class SteppedCluster {
    static final double SETTLE = 12.5;
    private static final double TICK = 0.25;

    final Map<Peer, ClusterProtocol> nodes = new LinkedHashMap<>();

    final Map<Peer, List<Event>> inbox = new HashMap<>();

    final List<String> events = new ArrayList<>();
    final List<String> texts = new ArrayList<>();
    double now;
    /** The problem of each node that has one. */
    final Map<Peer, String> problems = new HashMap<>();

    /** Messages of the first node to the second that get lost. */
    BiPredicate<Peer, Peer> loses = (from, to) -> false;

    Rules rules = Rules.REAL;
    private final StepLimit steps = new StepLimit();
    private long lastView;
    private long lastClaim;

    void start(Peer peer) {
        start(peer, TWO_OF_THREE);
    }

    void start(Peer peer, ClusterSettings settings) {
        inbox.put(peer, new ArrayList<>());
        nodes.put(
                peer,
                rules.protocol(settings, Cast.who(peer, settings), Cast.at(now).at()));
    }

    void claim(Peer peer, ClusterKey key) {
        happens(peer, new Event.Claimed(++lastClaim, key));
    }

    /** The first member keeps the registry. */
    void view(Peer... members) {
        ClusterView view = Cast.view(++lastView, members);
        for (Peer member : members) {
            inbox.get(member).add(new Event.Installed(member, view));
        }
        deliver();
    }

    void happens(Peer peer, Event event) {
        inbox.get(peer).add(event);
        deliver();
    }

    /** Delivers all messages, and the answers to them. */
    private void deliver() {
        while (nodes.keySet().stream().anyMatch(peer -> !inbox.get(peer).isEmpty())) {
            steps.count();
            for (Peer peer : List.copyOf(nodes.keySet())) {
                List<Event> together = List.copyOf(inbox.get(peer));
                inbox.get(peer).clear();
                nodes.get(peer).on(together, Cast.at(now)).forEach(action -> carryOut(peer, action));
            }
        }
    }

    private void carryOut(Peer peer, Action action) {
        if (action instanceof Action.Send send && nodes.containsKey(send.to()) && !loses.test(peer, send.to())) {
            inbox.get(send.to()).add(new Event.Heard(peer, send.message()));
        } else if (action instanceof Action.Granted granted) {
            events.add(peer.low() + " runs " + granted.key().key());
        } else if (action instanceof Action.Lost) {
            events.add(peer.low() + " lost it");
        } else if (action instanceof Action.Told told) {
            texts.add(peer.low() + " hears " + told.text());
        } else if (action instanceof Action.Trouble trouble) {
            problems.compute(
                    peer, (same, before) -> trouble.problem().map(Problem::code).orElse(null));
        }
    }

    void pass(double seconds) {
        double end = now + seconds;
        while (now < end) {
            now += TICK;
            nodes.keySet().forEach(peer -> inbox.get(peer).add(new Event.Wake()));
            deliver();
        }
    }

    void startAll() {
        for (Peer peer : List.of(A, B, C)) {
            start(peer);
        }
        view(A, B, C);
    }
}

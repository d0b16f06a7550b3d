package dev.highlander.cluster.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.ConflictResolver;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many messages, one after the other, lie between a release and the next grant. Each takes the time of its way. */
class MessagesOfHandoverTest {
    private static final ClusterKey KEY = ClusterKey.of(Key.number(1), Namespace.DEFAULT);
    private static final Peer COORDINATOR = new Peer(0, 1);
    private static final Peer OTHER = new Peer(0, 2);
    private static final int MAX = 10;

    private final ClusterProtocol coordinator = member(COORDINATOR);
    private final ClusterProtocol other = member(OTHER);
    private final List<Event> forCoordinator = new ArrayList<>();
    private final List<Event> forOther = new ArrayList<>();
    private final List<Peer> grants = new ArrayList<>();

    @Test
    void one_from_the_coordinator_or_to_it() {
        ClusterView both = new ClusterView(new ViewId(1, COORDINATOR), List.of(COORDINATOR, OTHER));
        forCoordinator.addAll(List.of(new Event.Installed(COORDINATOR, both), new Event.Claimed(1, KEY)));
        forOther.addAll(List.of(new Event.Installed(OTHER, both), new Event.Claimed(1, KEY)));
        awaitGrant(1);
        settle();

        forCoordinator.add(new Event.Released(1));
        int fromCoordinator = awaitGrant(2);
        settle();
        forOther.add(new Event.Released(1));
        int toCoordinator = awaitGrant(3);

        assertThat(grants).containsExactly(COORDINATOR, OTHER, COORDINATOR);
        assertThat(List.of(fromCoordinator, toCoordinator)).containsExactly(1, 1);
    }

    /** Returns how often messages had to arrive before that. */
    private int awaitGrant(int number) {
        for (int arrivals = 0; arrivals < MAX; arrivals++) {
            step();
            if (grants.size() >= number) {
                return arrivals;
            }
        }
        throw new AssertionError("There is no grant " + number + " after " + MAX + " messages.");
    }

    /** Delivers what is still under way. */
    private void settle() {
        for (int i = 0; i < MAX; i++) {
            step();
        }
    }

    private void step() {
        List<Action> ofCoordinator = coordinator.on(List.copyOf(forCoordinator), Cast.at(0));
        List<Action> ofOther = other.on(List.copyOf(forOther), Cast.at(0));
        forCoordinator.clear();
        forOther.clear();
        forCoordinator.addAll(Cast.heard(ofOther, OTHER));
        forOther.addAll(Cast.heard(ofCoordinator, COORDINATOR));
        note(COORDINATOR, ofCoordinator);
        note(OTHER, ofOther);
    }

    private void note(Peer member, List<Action> actions) {
        if (actions.stream().anyMatch(Action.Granted.class::isInstance)) {
            grants.add(member);
        }
    }

    private static ClusterProtocol member(Peer peer) {
        ClusterSettings settings = new ClusterSettings(Cast.LEASE, 0, 0);
        return new ClusterProtocol(
                settings,
                Cast.who(peer, settings),
                ConflictResolver.oldestTerm(),
                0,
                false,
                new PreviousTokens(false, true));
    }
}

package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.explore.StepLimit;
import dev.highlander.lock.Loss;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job runs a late tick only if its term knows the term before. The simulation shows that the answer is never wrong. */
class PreviousTokenTest {
    private static final Peer D = new Peer(0, 4);

    private final StepLimit steps = new StepLimit();
    private final Map<Peer, ClusterProtocol> nodes = new HashMap<>();
    private final Map<Peer, List<Event>> inbox = new HashMap<>();
    private final Set<Peer> withoutTokens = new HashSet<>();
    private final List<Action.Granted> terms = new ArrayList<>();
    private final List<Peer> told = new ArrayList<>();
    private long lastView;
    private double now;

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void a_member_that_joined_a_moment_ago_follows_a_coordinator_whose_grant_the_next_view_drops(int quorum) {
        holderAmong(quorum, A, A, B);

        join(quorum, C, A, B, C);
        deliver();
        leave(A);
        step(A);
        view(B, C);
        deliver();

        assertFollows();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void the_next_view_may_come_before_the_last_messages_of_the_coordinator(int quorum) {
        holderAmong(quorum, A, A, B, C);
        claim(C);

        leave(A);
        view(B, C);
        step(A);
        deliver();

        assertFollows();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void the_coordinator_may_get_the_next_view_together_with_the_release(int quorum) {
        holderAmong(quorum, C, A, B, C);
        claim(B);

        leave(C);
        step(C);
        view(A, B);
        deliver();

        assertFollows();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void a_term_that_has_outlived_its_coordinator_is_known_again(int quorum) {
        holderAmong(quorum, C, A, B, C);
        claim(B);
        nodes.remove(A);
        view(B, C);
        pass(SteppedCluster.SETTLE + 1);
        join(quorum, D, B, C, D);
        deliver();

        leave(C);
        deliver();

        assertFollows();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void nothing_is_known_after_a_crash_of_the_coordinator_that_held_the_key(int quorum) {
        holderAmong(quorum, A, A, B, C);
        claim(B);

        nodes.remove(A);
        view(B, C);
        pass(SteppedCluster.SETTLE + 1);

        assertThat(terms).hasSize(2);
        assertThat(terms.get(1).previous()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void a_coordinator_that_knows_no_previous_tokens_tells_nothing(int quorum) {
        withoutTokens.add(A);
        holderAmong(quorum, C, A, B, C);
        claim(B);

        leave(C);
        deliver();

        assertThat(terms).hasSize(2);
        assertThat(terms.get(1).previous()).isEmpty();
    }

    /** The text is the other half of the proof, and its sender does not stay for an answer. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void the_last_text_of_a_holder_reaches_a_member_that_joined_a_moment_ago(int quorum) {
        holderAmong(quorum, B, A, B);
        start(quorum, C);
        ClusterView view = Cast.view(++lastView, A, B, C);
        inbox.get(C).add(new Event.Installed(C, view));
        deliver();
        List.of(A, B).forEach(member -> inbox.get(member).add(new Event.Installed(member, view)));

        inbox.get(B).add(new Event.Say("default", "stopped"));
        leave(B);
        deliver();

        assertThat(told).contains(C);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_term_is_left_out_only_if_it_has_started_no_child(boolean isUnused) {
        holderAmong(0, C, A, B, C);
        claim(B);
        leave(C);
        claim(A);
        inbox.get(B).addAll(List.of(new Event.Closed(), new Event.Released(1, isUnused)));
        deliver();

        assertThat(terms.get(2).previous()).hasValue(terms.get(isUnused ? 0 : 1).token());
    }

    @Test
    void a_node_that_has_left_the_cluster_forgets_what_its_coordinator_has_told_it() {
        holderAmong(0, A, A, B);
        leave(A);
        deliver();
        inbox.get(B).add(new Event.Left(Loss.DISCONNECTED));
        view(B);
        claim(B);

        assertThat(terms.get(1).previous()).isEmpty();
    }

    private void assertFollows() {
        assertThat(terms).hasSize(2);
        assertThat(terms.get(1).previous()).hasValue(terms.get(0).token());
    }

    private void holderAmong(int quorum, Peer holder, Peer... members) {
        for (Peer member : members) {
            start(quorum, member);
        }
        view(members);
        claim(holder);
        pass(SteppedCluster.SETTLE + 1);
        assertThat(terms).hasSize(1);
    }

    private void join(int quorum, Peer newcomer, Peer... members) {
        start(quorum, newcomer);
        view(members);
        claim(newcomer);
    }

    private void start(int quorum, Peer peer) {
        ClusterSettings settings = new ClusterSettings(Cast.TWO_OF_THREE.lease(), quorum, 0);
        PreviousTokens previousTokens = withoutTokens.contains(peer) ? null : new PreviousTokens(quorum > 0, true);
        nodes.put(
                peer,
                Rules.REAL.protocol(
                        settings, Cast.who(peer, settings), Cast.at(now).at(), previousTokens));
        inbox.put(peer, new ArrayList<>());
    }

    private void claim(Peer peer) {
        inbox.get(peer).add(new Event.Claimed(1, KEY));
        deliver();
    }

    private void leave(Peer holder) {
        inbox.get(holder).addAll(List.of(new Event.Closed(), new Event.Released(1)));
    }

    private void view(Peer... members) {
        ClusterView view = Cast.view(++lastView, members);
        view.members().forEach(member -> inbox.get(member).add(new Event.Installed(member, view)));
    }

    private void pass(double seconds) {
        for (double end = now + seconds; now < end; now += 0.25) {
            nodes.keySet().forEach(peer -> inbox.get(peer).add(new Event.Wake()));
            deliver();
        }
    }

    private void deliver() {
        while (nodes.keySet().stream().anyMatch(peer -> !inbox.get(peer).isEmpty())) {
            steps.count();
            nodes.keySet().forEach(this::step);
        }
    }

    /** Handles all waiting events as one batch. Messages pass through their byte format. */
    private void step(Peer peer) {
        List<Event> together = List.copyOf(inbox.get(peer));
        inbox.get(peer).clear();
        for (Action action : nodes.get(peer).on(together, Cast.at(now))) {
            if (action instanceof Action.Send send) {
                inbox.get(send.to()).addAll(Cast.heard(List.of(send), peer));
            } else if (action instanceof Action.Granted granted) {
                terms.add(granted);
            } else if (action instanceof Action.Told) {
                told.add(peer);
            }
        }
    }
}

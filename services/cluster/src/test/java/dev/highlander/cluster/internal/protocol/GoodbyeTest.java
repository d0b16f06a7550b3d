package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.sent;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static dev.highlander.cluster.internal.protocol.Cast.who;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Confirms;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Goodbye;
import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With a quorum, an orderly stop of the coordinator must not take as long as a crash. */
class GoodbyeTest {
    private static final Peer D = new Peer(4, 4);

    private final ClusterSettings settings = Cast.TWO_OF_THREE;
    private final Steps steps =
            new Steps(new Member(settings, new MemberRules(), who(B, settings), new HighestToken())::on);
    private ClusterView view = view(5, A, B, C);

    @BeforeEach
    void knowThatAllIsWell() {
        install(0, view);
        open(1);
    }

    private List<Action> install(double now, ClusterView next) {
        view = next;
        steps.at(now, new Event.Installed(B, next));
        return steps.take(now);
    }

    private void open(double now) {
        steps.at(now, new Event.Heard(view.coordinator(), new Confirms(view.id(), 1, List.of(), 0, true)));
        steps.take(now);
    }

    private static List<Peer> named(List<Action> out, Peer to) {
        return sent(out, to, Report.class).get(0).possibleHolders().members();
    }

    @Test
    void who_has_said_goodbye_is_not_waited_for() {
        assertThat(named(install(2, view(6, C, B)), C)).containsExactlyInAnyOrder(A, B, C);
        steps.at(3, new Event.Heard(A, new Goodbye(view.id(), new PossibleHolders(true, List.of(A, B, C)))));

        assertThat(named(steps.take(3), C)).as("said at once").containsExactlyInAnyOrder(B, C);
        assertThat(named(install(4, view(7, B)), B)).containsExactlyInAnyOrder(B, C);
    }

    /** A member must remember them even if it hears again that the old view is open. */
    @Test
    void those_with_whom_it_was_are_waited_for_instead() {
        steps.at(2, new Event.Heard(A, new Goodbye(view.id(), new PossibleHolders(true, List.of(D, A)))));
        open(2);

        assertThat(named(install(3, view(7, C, B)), C)).containsExactlyInAnyOrder(B, C, D);
        open(4);
        assertThat(named(install(5, view(8, C, B)), C))
                .as("accounted for by then")
                .containsExactlyInAnyOrder(B, C);
    }

    @Test
    void a_node_that_is_closed_says_it_last_and_then_nothing_more() {
        ClusterProtocol protocol = Rules.REAL.protocol(settings, who(A, settings), 0);
        Steps steps = new Steps(protocol::on);
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(A, view));
        steps.take(0);

        steps.next(new Event.Closed());
        List<Action> last = steps.take(1);

        assertThat(sent(last, B, Goodbye.class)).hasSize(1);
        assertThat(sent(last, C, Goodbye.class)).hasSize(1);
        assertThat(protocol.isFinished()).isTrue();
        steps.at(2, new Event.Installed(A, view(6, A, B, C)));
        steps.at(2, new Event.Heard(B, new ClusterMessage.Beat(view(6, A, B, C).id(), 1, 0)));
        steps.at(2, new Event.Wake());
        assertThat(steps.take(2)).isEmpty();
    }

    @Test
    void without_a_quorum_it_is_said_between_the_registry_and_those_who_report() {
        assertThat(heardOf(A)).containsExactlyInAnyOrder(B, C);
        assertThat(heardOf(B)).containsExactly(A);
    }

    private List<Peer> heardOf(Peer leaving) {
        Steps steps = new Steps(Rules.REAL.protocol(Cast.SETTINGS, who(leaving, Cast.SETTINGS), 0)::on);
        steps.at(0, new Event.Installed(leaving, view));
        steps.take(0);

        steps.next(new Event.Closed());

        List<Action> last = steps.take(1);
        return view.members().stream()
                .filter(peer -> !sent(last, peer, Goodbye.class).isEmpty())
                .toList();
    }
}

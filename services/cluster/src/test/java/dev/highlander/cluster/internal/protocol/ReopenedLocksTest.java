package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.sent;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static dev.highlander.cluster.internal.protocol.Cast.who;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Beat;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Confirms;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Goodbye;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * On a user's channel, a member may close its locks and open new ones. If the others took it for gone, they would ignore its claims,
 * and grant its key to another node while its child still runs, even with a quorum.
 */
class ReopenedLocksTest {
    private final ClusterSettings settings = Cast.TWO_OF_THREE;
    private final ClusterView view = view(5, A, B, C);

    @Test
    void who_has_come_back_is_waited_for_again() {
        Steps steps = new Steps(new Member(settings, new MemberRules(), who(B, settings), new HighestToken())::on);
        steps.at(0, new Event.Installed(B, view));
        steps.at(0, new Event.Heard(A, new Confirms(view.id(), 1, List.of(), 0, true)));
        steps.at(1, new Event.Heard(C, new Goodbye(view.id(), new PossibleHolders(true, List.of(A, B, C)))));
        steps.next(new Event.Heard(C, new Beat(view.id(), 1, 0)));
        steps.take(1);

        steps.at(2, new Event.Installed(B, view(6, A, B)));

        assertThat(sent(steps.take(2), A, Report.class).get(0).possibleHolders().members())
                .containsExactlyInAnyOrder(A, B, C);
    }

    @Test
    void what_it_reports_is_heard() {
        Steps steps = new Steps(Rules.REAL.protocol(settings, who(A, settings), 0)::on);
        steps.at(0, new Event.Installed(A, view));
        steps.at(0, new Event.Heard(B, report(1)));
        steps.at(0, new Event.Heard(C, report(57)));
        steps.at(20, new Event.Wake());
        steps.take(20);
        steps.at(20, new Event.Heard(C, new Goodbye(view.id(), PossibleHolders.NONE)));

        steps.at(21, new Event.Heard(C, report(1, KEY)));

        assertThat(sent(steps.take(21), C, Grants.class)).hasSize(1);
    }

    private Report report(long number, ClusterKey... wants) {
        return new Report(view.id(), number, 0, who(C, settings), 0, PossibleHolders.NONE, List.of(), List.of(wants));
    }
}

package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.SETTINGS;
import static dev.highlander.cluster.internal.protocol.Cast.at;
import static dev.highlander.cluster.internal.protocol.Cast.held;
import static dev.highlander.cluster.internal.protocol.Cast.sent;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static dev.highlander.cluster.internal.protocol.Cast.who;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.ConflictResolver;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ask;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Revokes;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The coordinator repeats its messages. Otherwise a lost grant would leave the key unused until the next view, and a lost revocation
 * would leave two copies running.
 */
class LostMessagesTest {
    private final ClusterView view = view(5, A, B);
    private final Registry registry = new Registry(
            SETTINGS,
            new RegistryRules(),
            view,
            who(A, SETTINGS),
            ConflictResolver.oldestTerm(),
            new HighestToken(),
            0,
            0);

    private List<Action> report(
            double now, Peer from, long number, long heard, List<ReportedTerm> holds, ClusterKey... wants) {
        Report report = new Report(
                view.id(), number, heard, who(from, SETTINGS), 0, PossibleHolders.NONE, holds, List.of(wants));
        return registry.on(List.of(new Event.Heard(from, report)), at(now));
    }

    @Test
    void a_grant_is_said_again_to_who_does_not_know_of_it() {
        report(0, A, 1, 0, List.of());
        List<Grants> lost = sent(report(0, B, 1, 0, List.of(), KEY), B, Grants.class);
        assertThat(lost).hasSize(1);

        assertThat(sent(report(0.1, B, 2, 0, List.of(), KEY), B, Grants.class))
                .as("while it may be under way")
                .isEmpty();
        assertThat(sent(report(10, B, 3, 0, List.of(), KEY), B, Grants.class)).isEqualTo(lost);
        assertThat(sent(report(20, B, 4, 1, List.of(held(KEY, 1, Stage.STARTING))), B, Grants.class))
                .isEmpty();
    }

    @Test
    void an_order_to_stop_is_said_again_to_who_runs_on() {
        report(0, A, 1, 0, List.of(held(KEY, 1, Stage.RUNNING)));
        List<ReportedTerm> loser = List.of(held(KEY, 2, Stage.RUNNING));
        List<Revokes> lost = sent(report(0, B, 1, 0, loser), B, Revokes.class);
        assertThat(lost).hasSize(1);

        assertThat(sent(report(10, B, 2, 0, loser), B, Revokes.class)).isEqualTo(lost);
        assertThat(sent(report(20, B, 3, 0, List.of(held(KEY, 2, Stage.ENDING))), B, Revokes.class))
                .isEmpty();
    }

    @Test
    void a_question_is_asked_again_with_each_report() {
        Steps steps = new Steps(new Member(SETTINGS, new MemberRules(), who(B, SETTINGS), new HighestToken())::on);
        steps.at(0, new Event.Installed(B, view));
        steps.next(new Event.Asked(4, KEY));
        assertThat(sent(steps.take(0), A, Ask.class)).hasSize(1);

        steps.at(10, new Event.Wake());

        assertThat(sent(steps.take(10), A, Ask.class)).hasSize(1);
    }
}

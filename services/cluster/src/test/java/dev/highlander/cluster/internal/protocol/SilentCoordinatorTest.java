package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.SETTINGS;
import static dev.highlander.cluster.internal.protocol.Cast.only;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static dev.highlander.cluster.internal.protocol.Cast.who;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.internal.protocol.ClusterMessage.Confirms;
import dev.highlander.lock.Condition.Problem;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * No key is granted if the first member of a user's channel has no locks, or if its process is stuck. The other nodes must not say
 * that they are ready then.
 */
class SilentCoordinatorTest {
    private final ClusterView view = view(5, A, B);
    private final Steps steps =
            new Steps(new Member(SETTINGS, new MemberRules(), who(B, SETTINGS), new HighestToken())::on);

    private List<Optional<String>> troublesAt(double now) {
        steps.at(now, new Event.Wake());
        return only(steps.take(now), Action.Trouble.class)
                .map(trouble -> trouble.problem().map(Problem::code))
                .toList();
    }

    private void answer(double now, long report) {
        steps.at(now, new Event.Heard(A, new Confirms(view.id(), report, List.of(), 0, false)));
    }

    @Test
    void whoever_is_not_answered_says_so_until_it_is() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view));
        assertThat(troublesAt(12)).isEmpty();

        assertThat(troublesAt(13)).containsExactly(Optional.of("NO_REGISTRY"));

        answer(13.5, 2);
        assertThat(troublesAt(13.5)).containsExactly(Optional.empty());
    }

    @Test
    void a_member_that_was_answered_before_reports_the_silence_too() {
        steps.at(0, new Event.Installed(B, view));
        answer(1, 1);
        assertThat(troublesAt(11)).as("it asks once a lease").isEmpty();

        assertThat(troublesAt(24)).containsExactly(Optional.of("NO_REGISTRY"));
    }
}

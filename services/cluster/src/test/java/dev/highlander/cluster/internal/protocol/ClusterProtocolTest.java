package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.SETTINGS;
import static dev.highlander.cluster.internal.protocol.Cast.only;
import static dev.highlander.cluster.internal.protocol.Cast.sent;
import static dev.highlander.cluster.internal.protocol.Cast.term;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static dev.highlander.cluster.internal.protocol.Cast.who;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.ConflictResolver;
import dev.highlander.cluster.Contender;
import dev.highlander.cluster.Overlap;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Overlapped;
import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterProtocolTest {
    private final ClusterProtocol node = Rules.REAL.protocol(SETTINGS, who(B, SETTINGS), 0);
    private final Steps steps = new Steps(node::on);

    private List<Action> take(double now) {
        return steps.take(now);
    }

    private static Grants grants(ClusterView view) {
        return new Grants(view.id(), 1, List.of(term(KEY, 7)));
    }

    @Test
    void a_node_that_is_alone_grants_itself_its_keys_once_the_time_to_find_others_is_over() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0.5, new Event.Installed(B, view(0, B)));
        assertThat(take(0.5)).isEmpty();
        assertThat(node.wakeAt()).as("since nobody could answer before").isEqualTo(5 * Cast.SECOND / 2);

        steps.at(2.5, new Event.Wake());

        assertThat(only(take(2.5), Action.Granted.class)).hasSize(1);
    }

    @Test
    void a_node_among_others_whom_it_can_not_understand_waits_for_them() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(0, B)));
        steps.at(1.5, new Event.WrongSecretHeard());
        steps.at(2, new Event.Wake());

        assertThat(node.awaitsOthers()).isTrue();
        assertThat(only(take(2), Action.Granted.class)).isEmpty();
        steps.at(3.5, new Event.Wake());

        assertThat(only(take(3.5), Action.Granted.class)).hasSize(1);
        assertThat(node.awaitsOthers()).isFalse();
    }

    @Test
    void a_node_that_no_name_lists_can_not_know_that_it_is_alone() {
        Steps steps = new Steps(
                new ClusterProtocol(SETTINGS, who(B, SETTINGS), ConflictResolver.oldestTerm(), 0, true, null)::on);
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(0, B)));
        steps.at(20, new Event.Wake());
        steps.at(20, new Event.Listed(false));
        steps.at(50, new Event.Wake());
        assertThat(only(steps.take(50), Action.Granted.class)).isEmpty();

        steps.at(50, new Event.Listed(true));
        steps.at(53.9, new Event.Wake());
        assertThat(only(steps.take(53.9), Action.Granted.class))
                .as("the others may have to merge first")
                .isEmpty();
        steps.at(54, new Event.Wake());

        assertThat(only(steps.take(54), Action.Granted.class)).hasSize(1);
    }

    @Test
    void a_node_that_names_list_at_once_waits_no_longer_than_others() {
        Steps steps = new Steps(
                new ClusterProtocol(SETTINGS, who(B, SETTINGS), ConflictResolver.oldestTerm(), 0, true, null)::on);
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Listed(true));
        steps.at(0.5, new Event.Installed(B, view(0, B)));
        steps.at(2.5, new Event.Wake());

        assertThat(only(steps.take(2.5), Action.Granted.class)).hasSize(1);
    }

    @Test
    void a_node_that_names_never_list_goes_its_own_way_after_a_minute() {
        Steps steps = new Steps(
                new ClusterProtocol(SETTINGS, who(B, SETTINGS), ConflictResolver.oldestTerm(), 0, true, null)::on);
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(0, B)));
        steps.at(60, new Event.Listed(false));
        steps.at(64, new Event.Wake());

        assertThat(only(steps.take(64), Action.Granted.class)).hasSize(1);
    }

    @Test
    void a_node_that_has_met_others_does_not_wait_for_them_again() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(0, B)));
        steps.at(0.5, new Event.Installed(B, view(1, B, C)));
        take(0.5);
        steps.at(1, new Event.Installed(B, view(2, B)));

        assertThat(only(take(1), Action.Granted.class)).hasSize(1);
    }

    /** While a node is frozen, another one may take over and be replaced. Without a search, both would run copies until they meet. */
    @Test
    void a_node_that_finds_nobody_after_a_freeze_searches_before_it_grants_itself_keys() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(1, C, B)));
        take(0);
        steps.at(20, new Event.Installed(B, view(2, B)));
        steps.at(23.9, new Event.Wake());
        assertThat(only(take(23.9), Action.Granted.class)).isEmpty();

        steps.at(24, new Event.Wake());

        assertThat(only(take(24), Action.Granted.class)).hasSize(1);
    }

    @Test
    void a_registry_of_before_a_freeze_grants_nothing_until_others_could_be_found() {
        steps.at(0, new Event.Installed(B, view(0, B)));
        steps.at(2, new Event.Wake());
        Moment suspended = new Moment(3 * Cast.SECOND, 20 * Cast.SECOND, 23_000_000);
        steps.next(new Event.Claimed(1, KEY));
        steps.at(suspended, new Event.Wake());
        assertThat(node.awaitsOthers()).isTrue();
        assertThat(node.wakeAt()).isEqualTo(7 * Cast.SECOND);

        steps.at(new Moment(7 * Cast.SECOND, 20 * Cast.SECOND, 27_000_000), new Event.Wake());

        assertThat(node.awaitsOthers()).isFalse();
    }

    @Test
    void a_node_that_meets_others_after_a_freeze_waits_no_longer() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(1, B, C)));
        steps.at(20, new Event.Installed(B, view(2, B, A)));
        steps.at(21, new Event.Installed(B, view(3, B)));

        assertThat(only(take(21), Action.Granted.class)).hasSize(1);
    }

    @Test
    void a_message_of_a_view_that_is_yet_to_come_waits_for_it() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(1, A, B)));
        ClusterView next = view(2, C, B);
        steps.at(0, new Event.Heard(C, grants(next)));
        assertThat(only(take(0), Action.Granted.class)).isEmpty();

        steps.at(1, new Event.Installed(B, next));

        assertThat(only(take(1), Action.Granted.class)).hasSize(1);
    }

    @Test
    void a_message_of_another_view_is_void() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(3, A, B)));
        take(0);

        steps.at(0, new Event.Heard(A, grants(view(2, A, B))));
        steps.at(0, new Event.Heard(A, grants(view(3, C, B))));

        assertThat(take(0)).isEmpty();
    }

    @Test
    void a_grant_from_anybody_but_the_coordinator_is_void() {
        steps.next(new Event.Claimed(1, KEY));
        ClusterView view = view(3, A, B, C);
        steps.at(0, new Event.Installed(B, view));
        take(0);

        steps.at(0, new Event.Heard(C, grants(view)));
        steps.at(0, new Event.Heard(new Peer(9, 9), grants(view)));

        assertThat(take(0)).isEmpty();
    }

    @Test
    void a_report_to_who_is_not_the_coordinator_is_void() {
        ClusterView view = view(3, A, B, C);
        steps.at(0, new Event.Installed(B, view));
        take(0);

        steps.at(
                0,
                new Event.Heard(
                        C,
                        new Report(
                                view.id(), 1, 0, who(C, SETTINGS), 0, PossibleHolders.NONE, List.of(), List.of(KEY))));

        assertThat(take(0)).isEmpty();
    }

    @Test
    void messages_of_views_that_never_come_do_not_pile_up() {
        for (int i = 0; i < 100_000; i++) {
            steps.at(0, new Event.Heard(C, grants(view(9, C, B))));
        }
        steps.at(0, new Event.Installed(B, view(10, B, C)));

        assertThat(sent(take(0), C, Report.class)).isEmpty();
    }

    @Test
    void a_receipt_is_passed_on_whatever_the_view() {
        Contender one = new Contender("a", new UUID(1, 1), 1, Instant.EPOCH);
        Overlap overlap = new Overlap(Key.of("k"), one, one, Instant.EPOCH, Instant.EPOCH);

        steps.at(0, new Event.Heard(C, new Overlapped(view(9, C, B).id(), overlap)));

        assertThat(take(0)).containsExactly(new Action.Overlapping(overlap));
    }

    @Test
    void a_node_that_has_left_its_cluster_searches_for_others_again() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(1, C, B)));
        steps.at(5, new Event.Left(Loss.DISCONNECTED));
        steps.at(6, new Event.Installed(B, view(0, B)));

        assertThat(only(take(6), Action.Granted.class)).isEmpty();
        assertThat(node.wakeAt()).isEqualTo(8 * Cast.SECOND);
    }

    @Test
    void a_node_that_names_list_late_searches_twice_as_long() {
        LoneStart start = new LoneStart(2 * Cast.SECOND, true, 0);
        start.listed(true, 5 * Cast.SECOND);

        assertThat(start.endsAt()).isEqualTo(9 * Cast.SECOND);
    }

    @Test
    void a_node_that_is_closed_stays_in_the_cluster_until_its_child_is_down() {
        steps.next(new Event.Claimed(1, KEY));
        steps.at(0, new Event.Installed(B, view(0, B)));
        steps.at(2, new Event.Wake());
        steps.at(3, new Event.Closed());
        assertThat(node.isFinished()).isFalse();

        steps.at(4, new Event.Released(1));
        assertThat(node.isFinished()).isTrue();
    }

    @Test
    void the_registry_handles_each_message_once() {
        ClusterView view = view(1, B, C);
        steps.at(0, new Event.Installed(B, view));
        steps.at(13, new Event.Heard(C, new ClusterMessage.Ask(view.id(), 1, KEY)));
        steps.at(14, new Event.Wake());

        assertThat(Cast.sent(take(14), C, ClusterMessage.Told.class)).hasSize(1);
    }

    @Test
    void a_node_that_joins_again_has_to_be_listed_again() {
        LoneStart start = new LoneStart(2 * Cast.SECOND, true, 0);
        start.listed(true, 0);
        start.left();
        start.joined(100 * Cast.SECOND);
        start.listed(false, 101 * Cast.SECOND);

        assertThat(start.endsAt()).isEqualTo(Long.MAX_VALUE);
    }
}

package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.OTHER;
import static dev.highlander.cluster.internal.protocol.Cast.SECOND;
import static dev.highlander.cluster.internal.protocol.Cast.SETTINGS;
import static dev.highlander.cluster.internal.protocol.Cast.at;
import static dev.highlander.cluster.internal.protocol.Cast.only;
import static dev.highlander.cluster.internal.protocol.Cast.sent;
import static dev.highlander.cluster.internal.protocol.Cast.term;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static dev.highlander.cluster.internal.protocol.Cast.who;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.Contender;
import dev.highlander.cluster.Overlap;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ack;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ask;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Beat;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Change;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Confirms;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Overlapped;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Refuses;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Revoked;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Revokes;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Rival;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Told;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class MemberTest {
    private ClusterSettings settings = SETTINGS;
    private ClusterView view = view(5, A, B, C);
    private Member member = member();
    private Steps steps = new Steps(member::on);
    private final List<Action> out = new ArrayList<>();

    private Member member() {
        return new Member(settings, new MemberRules(), who(B, settings), new HighestToken());
    }

    private void take(double now) {
        out.clear();
        out.addAll(steps.take(now));
    }

    private void install(double now, ClusterView next) {
        view = next;
        steps.at(now, new Event.Installed(B, next));
        take(now);
    }

    private long lastGrants;

    private Report report() {
        return sent(out, view.coordinator(), Report.class).get(0);
    }

    private Change change() {
        return sent(out, view.coordinator(), Change.class).get(0);
    }

    private void grant(double now, ClusterKey key, long token) {
        steps.at(
                now,
                new Event.Heard(view.coordinator(), new Grants(view.id(), ++lastGrants, List.of(term(key, token)))));
        take(now);
    }

    private void confirm(double now, ClusterKey key, long token) {
        steps.at(
                now,
                new Event.Heard(view.coordinator(), new Confirms(view.id(), 1, List.of(term(key, token)), 0, false)));
        take(now);
    }

    private Optional<Action.Granted> granted() {
        return only(out, Action.Granted.class).findFirst();
    }

    private List<Loss> lost() {
        return only(out, Action.Lost.class).map(Action.Lost::why).toList();
    }

    /** Grants claim 1 at second 1, with token 7, and returns its hold. */
    private long running() {
        steps.next(new Event.Claimed(1, KEY));
        install(0, view);
        grant(1, KEY, 7);
        if (settings.hasQuorum()) {
            acknowledge(1, C);
        }
        return granted().orElseThrow().hold();
    }

    private void acknowledge(double now, Peer from) {
        long number = sent(out, from, Beat.class).get(0).number();
        steps.at(now, new Event.Heard(from, new Ack(view.id(), number, 0)));
        take(now);
    }

    @Nested
    class WhatItWants {
        @Test
        void is_said_in_one_report_when_a_view_is_installed() {
            steps.next(new Event.Claimed(1, KEY));
            steps.next(new Event.Claimed(2, OTHER));
            steps.next(new Event.Claimed(3, KEY));
            take(0);
            assertThat(out).isEmpty();

            install(0, view);

            assertThat(report().wants()).containsExactly(KEY, OTHER);
            assertThat(report().terms()).isEmpty();
            assertThat(out)
                    .as("nothing is said twice")
                    .filteredOn(o -> o instanceof Action.Send)
                    .hasSize(1);
        }

        @Test
        void is_said_as_it_changes() {
            install(0, view);
            steps.next(new Event.Claimed(1, KEY));
            steps.next(new Event.Claimed(2, OTHER));
            take(1);
            assertThat(change().wants()).containsExactly(KEY, OTHER);

            steps.next(new Event.Claimed(3, KEY));
            take(1);
            assertThat(out).as("one place in the queue for each node").isEmpty();
            steps.next(new Event.Withdrawn(1));
            take(1);
            assertThat(out).isEmpty();
            steps.next(new Event.Withdrawn(3));
            take(1);

            assertThat(change().unwants()).containsExactly(KEY);
        }

        @Test
        void is_not_said_if_it_changes_back_at_once() {
            install(0, view);
            steps.next(new Event.Claimed(1, KEY));
            steps.next(new Event.Withdrawn(1));
            take(1);

            assertThat(out).isEmpty();
        }

        @Test
        void is_reported_again_until_answered_and_then_once_a_lease() {
            install(0, view);
            assertThat(member.wakeAt()).isEqualTo(2 * SECOND);
            steps.at(2, new Event.Wake());
            take(2);
            assertThat(report().number()).isEqualTo(2);

            steps.at(2, new Event.Heard(view.coordinator(), new Confirms(view.id(), 2, List.of(), 0, false)));
            assertThat(member.wakeAt()).isEqualTo(12 * SECOND);
            steps.at(12, new Event.Wake());
            take(12);
            assertThat(report().number()).isEqualTo(3);
        }

        @Test
        void is_over_when_it_is_closed() {
            running();
            steps.next(new Event.Claimed(2, OTHER));
            take(1);

            steps.next(new Event.Closed());
            take(1);
            assertThat(change().unwants()).containsExactly(OTHER);
            assertThat(member.isFinished()).isFalse();
            steps.next(new Event.Claimed(3, OTHER));
            steps.at(1, new Event.Released(1));
            take(1);

            assertThat(change().releases()).containsExactly(term(KEY, 7));
            assertThat(change().wants()).isEmpty();
            assertThat(member.isFinished()).isTrue();
        }
    }

    @Nested
    class AGrant {
        @Test
        void is_told_with_the_trust_of_the_beat_that_follows_it() {
            steps.next(new Event.Claimed(1, KEY));
            install(0, view);

            grant(1, KEY, 7);

            assertThat(granted()).contains(new Action.Granted(1, 1, KEY, 7, at(1)));
            assertThat(sent(out, A, Beat.class)).as("no quorum, nobody to ask").isEmpty();
        }

        @Test
        void is_given_back_if_nobody_wants_it_any_more() {
            install(0, view);
            steps.next(new Event.Claimed(1, KEY));
            take(0);
            steps.next(new Event.Withdrawn(1));
            take(0);

            grant(1, KEY, 7);

            assertThat(granted()).isEmpty();
            assertThat(change().releases()).containsExactly(term(KEY, 7));
        }

        /** An attacker may record a message and play it back. */
        @Test
        void counts_once() {
            long hold = running();
            steps.at(2, new Event.Released(hold));
            take(2);

            steps.at(3, new Event.Heard(view.coordinator(), new Grants(view.id(), lastGrants, List.of(term(KEY, 7)))));
            take(3);

            assertThat(granted()).isEmpty();
        }

        @Test
        void is_for_the_next_claim_once_the_first_is_released() {
            long hold = running();
            steps.next(new Event.Claimed(2, KEY));
            take(1);
            assertThat(out).isEmpty();

            steps.at(2, new Event.Released(hold));
            take(2);
            assertThat(change().releases()).containsExactly(term(KEY, 7));
            assertThat(change().wants()).containsExactly(KEY);
            grant(3, KEY, 8);
            assertThat(granted().orElseThrow().claim()).isEqualTo(2);
            steps.at(4, new Event.Released(granted().orElseThrow().hold()));
            take(4);
            grant(5, KEY, 9);

            assertThat(granted().orElseThrow().claim()).isEqualTo(1);
        }

        @Test
        void outlasts_its_withdrawal_until_the_release() {
            long hold = running();

            steps.next(new Event.Withdrawn(1));
            take(2);
            assertThat(out).isEmpty();
            steps.at(2, new Event.Released(hold));
            steps.at(2, new Event.Released(hold));
            take(2);

            assertThat(change().releases()).containsExactly(term(KEY, 7));
            assertThat(change().wants()).isEmpty();
        }
    }

    @Nested
    class WithoutAQuorum {
        @Test
        void a_beat_of_its_own_extends_a_hold() {
            long hold = running();
            assertThat(member.wakeAt()).isEqualTo(2 * SECOND); // The report is due before the beat.

            steps.at(3, new Event.Wake());
            take(3);

            assertThat(only(out, Action.Trusted.class)).containsExactly(new Action.Trusted(at(3), List.of(hold)));
        }

        @Test
        void a_node_that_was_frozen_for_a_lease_knows_it_first() {
            running();

            steps.at(11, new Event.Wake());
            take(11);

            assertThat(lost()).containsExactly(Loss.EXPIRED);
            assertThat(only(out, Action.Trusted.class)).isEmpty();
        }

        @Test
        void a_machine_that_was_suspended_knows_it_first() {
            running();

            steps.at(new Moment(2 * SECOND, 9 * SECOND, 0), new Event.Wake());
            take(2);

            assertThat(lost()).containsExactly(Loss.EXPIRED);
        }

        @Test
        void a_frozen_node_reports_as_ending_what_it_ran() {
            running();

            install(20, view(6, C, B));

            assertThat(report().terms()).containsExactly(new ReportedTerm(KEY, 7, at(1).wallMicros(), Stage.ENDING));
            assertThat(lost()).containsExactly(Loss.EXPIRED);
        }

        @Test
        void a_hold_that_the_new_coordinator_does_not_confirm_ends_with_its_lease() {
            running();
            install(3, view(6, C, B));
            assertThat(report().terms()).containsExactly(new ReportedTerm(KEY, 7, at(1).wallMicros(), Stage.RUNNING));

            steps.at(5, new Event.Wake());
            take(5);
            assertThat(only(out, Action.Trusted.class)).isEmpty();
            steps.at(11, new Event.Wake());
            take(11);

            assertThat(lost()).containsExactly(Loss.EXPIRED);
        }

        @Test
        void a_hold_that_the_new_coordinator_confirms_goes_on() {
            long hold = running();
            install(3, view(6, C, B));

            confirm(4, KEY, 7);

            assertThat(only(out, Action.Trusted.class)).containsExactly(new Action.Trusted(at(4), List.of(hold)));
        }

        @Test
        void a_conflict_stops_the_child_and_the_claim_goes_back_to_the_queue() {
            long hold = running();
            Contender winner = new Contender("node-3", new UUID(3, 3), 5, Member.instant(at(0.5).wallMicros()));

            steps.at(
                    2,
                    new Event.Heard(
                            view.coordinator(),
                            new Revokes(
                                    view.id(),
                                    List.of(new Revoked(KEY, 7, Loss.CONFLICT, Optional.of(new Rival(C, winner)))))));
            take(2);
            assertThat(lost()).containsExactly(Loss.CONFLICT);
            assertThat(sent(out, A, Change.class)).isEmpty();
            steps.at(3, new Event.Released(hold));
            take(3);

            assertThat(change().releases()).containsExactly(term(KEY, 7));
            assertThat(change().wants()).containsExactly(KEY);
            Overlap receipt = only(out, Action.Overlapping.class)
                    .findFirst()
                    .orElseThrow()
                    .overlap();
            assertThat(receipt.winner()).isEqualTo(winner);
            assertThat(receipt.loser().node()).isEqualTo("node-2");
            assertThat(receipt.length()).isEqualTo(Duration.ofSeconds(2));
            assertThat(sent(out, C, Overlapped.class))
                    .extracting(Overlapped::overlap)
                    .containsExactly(receipt);
        }

        @Test
        void is_told_that_its_settings_are_not_the_others() {
            install(0, view);

            steps.next(new Event.Heard(
                    view.coordinator(), new Refuses(view.id(), new Who("node-1", new UUID(1, 1), 5000, 0))));
            take(0);

            assertThat(only(out, Action.Trouble.class)
                            .findFirst()
                            .orElseThrow()
                            .problem()
                            .orElseThrow()
                            .code())
                    .isEqualTo("LEASE_DIFFERS");
        }

        @Test
        void loses_everything_when_it_is_in_no_view_any_more() {
            long hold = running();

            steps.next(new Event.Left(Loss.DISCONNECTED));
            take(2);
            assertThat(lost()).containsExactly(Loss.DISCONNECTED);
            steps.at(3, new Event.Released(hold));
            take(3);
            assertThat(out).isEmpty();
            install(4, view(9, B));

            assertThat(report().wants()).containsExactly(KEY);
        }

        @Test
        void asks_the_coordinator_of_each_view_until_it_is_answered() {
            steps.next(new Event.Asked(4, KEY));
            install(0, view);
            assertThat(sent(out, A, Ask.class)).hasSize(1);
            install(1, view(6, C, B));
            assertThat(sent(out, C, Ask.class)).hasSize(1);

            steps.next(new Event.Heard(view.coordinator(), new Told(view.id(), 4, Optional.empty())));
            steps.next(new Event.Heard(view.coordinator(), new Told(view.id(), 4, Optional.empty())));
            take(1);

            assertThat(out).containsExactly(new Action.Answered(4, Optional.empty()));
        }
    }

    @Nested
    class WithAQuorum {
        WithAQuorum() {
            settings = Cast.TWO_OF_THREE;
            member = member();
            steps = new Steps(member::on);
        }

        @Test
        void it_wakes_at_the_end_of_a_lease_and_ends_the_hold_whatever_the_event() {
            running();
            steps.at(10, new Event.Wake());
            assertThat(member.wakeAt()).isEqualTo(11 * SECOND);

            take(11);
            assertThat(lost()).containsExactly(Loss.EXPIRED);
        }

        @Test
        void an_acknowledgement_after_the_end_of_the_lease_extends_nothing() {
            running();
            steps.at(10, new Event.Wake());
            take(10);

            acknowledge(11, C);
            assertThat(lost()).containsExactly(Loss.EXPIRED);
        }

        @Test
        void a_grant_that_is_revoked_during_its_first_round_does_not_start() {
            steps.next(new Event.Claimed(1, KEY));
            install(0, view);
            grant(1, KEY, 7);
            steps.next(new Event.Heard(
                    A, new Revokes(view.id(), List.of(new Revoked(KEY, 7, Loss.CONFLICT, Optional.empty())))));

            acknowledge(1, C);
            assertThat(granted()).isEmpty();
        }

        @Test
        void a_beat_that_was_sent_before_the_confirmation_extends_nothing() {
            running();
            steps.next(new Event.Claimed(2, OTHER));
            install(2, view(6, A, B, C));
            grant(2, OTHER, 8);
            steps.next(new Event.Heard(A, new Confirms(view.id(), 1, List.of(term(KEY, 7)), 0, false)));

            acknowledge(3, C);
            assertThat(granted()).map(Action.Granted::key).contains(OTHER);
            assertThat(only(out, Action.Trusted.class)).isEmpty();
        }

        @Test
        void it_reports_the_highest_token_of_any_message() {
            install(0, view);
            long highest = 0;
            for (ClusterMessage message : List.of(
                    new Grants(view.id(), 1, List.of(term(KEY, 1))),
                    new Confirms(view.id(), 0, List.of(), 2, false),
                    new Beat(view.id(), 1, 3),
                    new Ack(view.id(), 1, 4))) {
                highest++;
                steps.next(new Event.Heard(A, message));
                steps.next(new Event.Wake());
                take(2.0 * highest);
                assertThat(report().highest()).isEqualTo(highest);
            }
        }

        @Test
        void it_names_the_members_of_a_view_with_just_a_quorum_as_possible_holders() {
            install(0, view(5, A, B));
            install(1, view(6, C, B));

            assertThat(report().possibleHolders().members()).containsExactly(A, B);
        }

        @Test
        void nothing_starts_before_a_round_after_the_grant() {
            steps.next(new Event.Claimed(1, KEY));
            install(0, view);
            grant(1, KEY, 7);
            assertThat(granted()).isEmpty();
            assertThat(sent(out, A, Beat.class)).hasSize(1);

            acknowledge(2, C);

            assertThat(granted().orElseThrow().trust())
                    .as("counted from the sending")
                    .isEqualTo(at(1));
        }

        @Test
        void a_round_that_took_a_lease_permits_nothing() {
            steps.next(new Event.Claimed(1, KEY));
            install(0, view);
            grant(1, KEY, 7);

            acknowledge(11, C);

            assertThat(granted()).isEmpty();
        }

        @Test
        void an_earlier_beat_says_nothing_of_a_later_grant() {
            running();
            steps.next(new Event.Claimed(2, OTHER));
            steps.at(3, new Event.Wake());
            take(3);
            long before = sent(out, C, Beat.class).get(0).number();
            grant(3.5, OTHER, 8);

            steps.at(4, new Event.Heard(C, new Ack(view.id(), before, 0)));
            take(4);
            assertThat(granted()).isEmpty();
            steps.at(4, new Event.Heard(C, new Ack(view.id(), before + 1, 0)));
            take(4);

            assertThat(granted()).isPresent();
        }

        @Test
        void a_hold_is_extended_by_a_quorum_only() {
            running();
            steps.at(3, new Event.Wake());
            take(3);
            assertThat(only(out, Action.Trusted.class)).isEmpty();

            acknowledge(4, A);

            assertThat(only(out, Action.Trusted.class).findFirst().orElseThrow().trust())
                    .isEqualTo(at(3));
        }

        @Test
        void without_a_quorum_the_child_ends_with_its_lease() {
            running();
            install(3, view(6, B));
            assertThat(only(out, Action.Trouble.class).findFirst().orElseThrow().problem())
                    .hasValueSatisfying(problem -> assertThat(problem.code()).isEqualTo("NO_QUORUM"));
            confirm(3, KEY, 7);
            steps.at(10.9, new Event.Wake());
            take(10.9);
            assertThat(lost()).isEmpty();

            steps.at(11, new Event.Wake());
            take(11);

            assertThat(lost()).containsExactly(Loss.QUORUM);
        }

        @Test
        void a_beat_is_acknowledged_in_its_own_view_only() {
            install(0, view);

            steps.next(new Event.Heard(C, new Beat(view.id(), 3, 0)));
            take(0);
            assertThat(sent(out, C, Ack.class)).containsExactly(new Ack(view.id(), 3, 0));
            steps.next(new Event.Heard(C, new Beat(new ViewId(4, A), 4, 0)));
            take(0);

            assertThat(out).isEmpty();
        }

        @Test
        void a_grant_under_which_nothing_runs_is_forgotten_in_a_new_view() {
            steps.next(new Event.Claimed(1, KEY));
            install(0, view);
            grant(1, KEY, 7);
            long old = sent(out, C, Beat.class).get(0).number();

            install(2, view(6, C, B));
            assertThat(report().terms()).isEmpty();
            assertThat(report().wants()).containsExactly(KEY);
            steps.at(2, new Event.Heard(C, new Ack(view.id(), old, 0)));
            confirm(2, KEY, 7);

            assertThat(granted()).isEmpty();
        }

        @Test
        void in_a_new_view_a_hold_is_extended_only_after_its_confirmation() {
            long hold = running();
            install(3, view(6, C, B));
            steps.at(5, new Event.Wake());
            take(5);
            assertThat(sent(out, C, Beat.class)).isEmpty();

            confirm(6, KEY, 7);
            acknowledge(7, C);

            assertThat(only(out, Action.Trusted.class)).containsExactly(new Action.Trusted(at(6), List.of(hold)));
        }

        @Test
        void a_view_that_two_quorums_fit_in_is_trouble() {
            install(0, view(6, A, B, C, new Peer(4, 4)));

            assertThat(only(out, Action.Trouble.class).findFirst().orElseThrow().problem())
                    .hasValueSatisfying(problem -> assertThat(problem.code()).isEqualTo("TOO_MANY_MEMBERS"));
        }
    }
}

package dev.highlander.cluster.internal.protocol;

import static dev.highlander.cluster.internal.protocol.Cast.A;
import static dev.highlander.cluster.internal.protocol.Cast.B;
import static dev.highlander.cluster.internal.protocol.Cast.C;
import static dev.highlander.cluster.internal.protocol.Cast.KEY;
import static dev.highlander.cluster.internal.protocol.Cast.OTHER;
import static dev.highlander.cluster.internal.protocol.Cast.SECOND;
import static dev.highlander.cluster.internal.protocol.Cast.SETTINGS;
import static dev.highlander.cluster.internal.protocol.Cast.at;
import static dev.highlander.cluster.internal.protocol.Cast.held;
import static dev.highlander.cluster.internal.protocol.Cast.only;
import static dev.highlander.cluster.internal.protocol.Cast.sent;
import static dev.highlander.cluster.internal.protocol.Cast.term;
import static dev.highlander.cluster.internal.protocol.Cast.view;
import static dev.highlander.cluster.internal.protocol.Cast.who;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.ConflictResolver;
import dev.highlander.cluster.Contender;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Ask;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Change;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Confirms;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Grants;
import dev.highlander.cluster.internal.protocol.ClusterMessage.PossibleHolders;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Refuses;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Report;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Revokes;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Term;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Told;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.lock.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class RegistryTest {
    private static final double SETTLE = 12.5;

    private ClusterView view = view(5, A, B, C);
    private ClusterSettings settings = SETTINGS;
    private ConflictResolver resolver = ConflictResolver.oldestTerm();
    private Registry registry = registry(0);
    private final List<Action> out = new ArrayList<>();

    private Registry registry(long notBefore) {
        return new Registry(
                settings, new RegistryRules(), view, who(A, settings), resolver, new HighestToken(), 0, notBefore);
    }

    private void report(double now, Peer from, List<ReportedTerm> holds, ClusterKey... wants) {
        report(now, from, 1, 0, holds, wants);
    }

    private void report(double now, Peer from, long number, long heard, List<ReportedTerm> holds, ClusterKey... wants) {
        hear(
                now,
                from,
                new Report(
                        view.id(), number, heard, who(from, settings), 0, PossibleHolders.NONE, holds, List.of(wants)));
    }

    private void change(double now, Peer from, List<Term> releases, List<ClusterKey> unwants, List<ClusterKey> wants) {
        hear(now, from, new Change(view.id(), releases, unwants, wants, 0));
    }

    private void hear(double now, Peer from, ClusterMessage message) {
        happens(now, new Event.Heard(from, message));
    }

    private void tick(double now) {
        happens(now, new Event.Wake());
    }

    private void happens(double now, Event event) {
        out.clear();
        out.addAll(registry.on(List.of(event), at(now)));
    }

    private void allReport(ClusterKey... wants) {
        report(0, A, List.of(), wants);
        report(0, B, List.of(), wants);
        report(0, C, List.of(), wants);
    }

    private List<Term> granted(Peer to) {
        return sent(out, to, Grants.class).stream()
                .flatMap(grants -> grants.terms().stream())
                .toList();
    }

    private List<Term> confirmed(Peer to) {
        return sent(out, to, Confirms.class).stream()
                .flatMap(confirms -> confirms.terms().stream())
                .toList();
    }

    private List<Term> revoked(Peer to) {
        return sent(out, to, Revokes.class).stream()
                .flatMap(revokes -> revokes.terms().stream())
                .map(each -> term(each.key(), each.token()))
                .toList();
    }

    private static List<ReportedTerm> running(ClusterKey key, long token) {
        return List.of(held(key, token, Stage.RUNNING));
    }

    @Test
    void keys_that_come_free_at_once_go_to_members_with_fewer_keys() {
        report(0, A, List.of(), KEY, OTHER);
        report(0, B, List.of(), KEY, OTHER);
        report(0, C, List.of());

        assertThat(granted(A)).extracting(Term::key).containsExactly(KEY);
        assertThat(granted(B)).extracting(Term::key).containsExactly(OTHER);
    }

    @Test
    void a_grant_that_its_member_reports_as_starting_is_not_given_to_another() {
        allReport(KEY);
        report(1, A, 2, 1, List.of(held(KEY, granted(A).get(0).token(), Stage.STARTING)));

        assertThat(granted(B)).isEmpty();
    }

    @Test
    void a_token_exceeds_the_highest_one_of_each_report_and_change() {
        long high = HighestToken.LAST / 2;
        allReport();
        hear(1, B, new Report(view.id(), 2, 0, who(B, settings), high, PossibleHolders.NONE, List.of(), List.of(KEY)));
        assertThat(granted(B)).containsExactly(term(KEY, high + 1));

        hear(1, C, new Change(view.id(), List.of(), List.of(), List.of(OTHER), high + 5));
        assertThat(granted(C)).containsExactly(term(OTHER, high + 6));
    }

    @Test
    void the_registry_wakes_to_decide_a_conflict_even_if_it_opens_much_later() {
        registry = registry(100 * SECOND);
        report(0, A, running(KEY, 7));
        report(0, B, running(KEY, 8));

        assertThat(registry.wakeAt()).isEqualTo(settings.lease().settle());
    }

    @Test
    void a_holder_keeps_its_key_when_the_last_standby_withdraws() {
        allReport(KEY);
        change(1, B, List.of(), List.of(KEY), List.of());
        change(1, C, List.of(), List.of(KEY), List.of());
        change(2, B, List.of(), List.of(), List.of(KEY));

        assertThat(granted(B)).isEmpty();
    }

    @Nested
    class WithoutAQuorum {
        @Test
        void nothing_is_granted_before_all_members_have_reported() {
            report(0, A, List.of(), KEY);
            assertThat(granted(A)).isEmpty();
            report(0, B, List.of(), KEY);
            assertThat(granted(A)).isEmpty();

            report(0, C, List.of());

            assertThat(granted(A)).extracting(Term::key).containsExactly(KEY);
            assertThat(granted(B)).isEmpty();
        }

        @Test
        void a_member_that_is_silent_holds_nothing_up_for_longer_than_a_settle() {
            report(0, A, List.of(), KEY);
            report(0, B, List.of());
            assertThat(registry.wakeAt()).isEqualTo((long) (SETTLE * SECOND));
            tick(SETTLE - 0.1);
            assertThat(out).isEmpty();

            tick(SETTLE);

            assertThat(granted(A)).extracting(Term::key).containsExactly(KEY);
            assertThat(registry.wakeAt()).isEqualTo(Long.MAX_VALUE);
        }

        @Test
        void nothing_is_granted_before_the_time_to_find_others_is_over() {
            view = view(0, A);
            registry = registry(2 * SECOND);
            report(0, A, List.of(), KEY);
            assertThat(out).extracting(Object::getClass).doesNotContain(Grants.class);
            assertThat(granted(A)).isEmpty();
            assertThat(registry.wakeAt()).isEqualTo(2 * SECOND);

            tick(2);

            assertThat(granted(A)).hasSize(1);
        }

        @Test
        void who_has_waited_longest_is_next() {
            allReport(KEY);
            report(0, A, 2, 1, List.of(held(KEY, 1, Stage.STARTING)));
            Term first = firstTerm(A);

            change(1, A, List.of(first), List.of(), List.of(KEY));
            Term second = granted(B).get(0);
            change(2, B, List.of(second), List.of(), List.of());
            Term third = granted(C).get(0);
            change(3, C, List.of(third), List.of(), List.of());

            assertThat(granted(A)).hasSize(1);
            assertThat(List.of(
                            first.token(),
                            second.token(),
                            third.token(),
                            granted(A).get(0).token()))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }

        private Term firstTerm(Peer of) {
            registry = registry(0);
            allReport(KEY);
            return granted(of).get(0);
        }

        @Test
        void who_wants_no_more_is_passed_over() {
            allReport(KEY);
            Term first = firstTerm(A);
            change(1, B, List.of(), List.of(KEY), List.of());

            change(1, A, List.of(first), List.of(), List.of());

            assertThat(granted(B)).isEmpty();
            assertThat(granted(C)).hasSize(1);
        }

        @Test
        void only_the_term_that_is_held_can_be_released() {
            Term first = firstTerm(A);

            change(1, A, List.of(term(KEY, first.token() - 1)), List.of(), List.of());
            change(1, B, List.of(first), List.of(), List.of());

            assertThat(granted(B)).isEmpty();
        }

        @Test
        void what_a_member_runs_when_it_reports_goes_on() {
            report(0, A, List.of(), KEY);
            report(0, B, running(KEY, 7), OTHER);
            assertThat(confirmed(B)).containsExactly(term(KEY, 7));
            report(0, C, List.of(), KEY);

            assertThat(granted(A)).isEmpty();
            assertThat(granted(B)).extracting(Term::key).containsExactly(OTHER);
        }

        @Test
        void a_key_whose_child_is_not_yet_down_is_not_granted() {
            report(0, A, List.of(), KEY);
            report(0, B, List.of(held(KEY, 7, Stage.ENDING)));
            report(0, C, List.of());
            assertThat(granted(A)).isEmpty();
            assertThat(confirmed(B)).isEmpty();

            change(1, B, List.of(term(KEY, 7)), List.of(), List.of());

            assertThat(granted(A)).hasSize(1);
        }

        @Test
        void tokens_are_higher_than_any_that_somebody_reports() {
            report(0, A, List.of(), OTHER);
            long high = at(0).wallMicros() + 1_000_000;
            report(0, B, running(KEY, high));
            report(0, C, List.of());

            assertThat(granted(A).get(0).token()).isGreaterThan(high);
        }

        @Test
        void a_token_that_no_node_can_have_given_is_not_believed() {
            report(0, A, List.of(), OTHER);
            report(0, B, running(KEY, Long.MAX_VALUE));
            report(0, C, List.of());

            assertThat(granted(A).get(0).token()).isEqualTo(at(0).wallMicros());
        }

        @Test
        void of_two_that_run_the_oldest_term_goes_on_once_all_have_reported() {
            report(0, A, List.of(), KEY);
            report(0, B, running(KEY, 9));
            report(0, C, running(KEY, 7));

            assertThat(revoked(B)).containsExactly(term(KEY, 9));
            assertThat(revoked(C)).isEmpty();
            assertThat(confirmed(C)).containsExactly(term(KEY, 7));
            assertThat(sent(out, B, Revokes.class).get(0).terms().get(0).why()).isEqualTo(Loss.CONFLICT);
            assertThat(sent(out, B, Revokes.class)
                            .get(0)
                            .terms()
                            .get(0)
                            .winner()
                            .orElseThrow())
                    .extracting(
                            rival -> rival.peer(), rival -> rival.contender().token())
                    .containsExactly(C, 7L);

            change(1, B, List.of(term(KEY, 9)), List.of(), List.of(KEY));
            assertThat(granted(A)).isEmpty();
            change(2, C, List.of(term(KEY, 7)), List.of(), List.of());
            assertThat(granted(A)).hasSize(1);
        }

        @Test
        void three_that_run_are_decided_at_once_whoever_reports_first() {
            for (List<Peer> order : List.of(List.of(A, B, C), List.of(C, B, A), List.of(B, A, C))) {
                registry = registry(0);
                List<Action> all = new ArrayList<>();
                for (Peer each : order) {
                    report(0, each, running(KEY, 10 + each.high()));
                    all.addAll(out);
                }
                out.clear();
                out.addAll(all);

                assertThat(revoked(A)).isEmpty();
                assertThat(revoked(B)).containsExactly(term(KEY, 12));
                assertThat(revoked(C)).containsExactly(term(KEY, 13));
            }
        }

        @Test
        void another_resolver_decides() {
            resolver = (key, terms) -> terms.stream()
                    .filter(term -> term.node().equals("node-2"))
                    .findFirst()
                    .orElseThrow();
            registry = registry(0);
            report(0, A, running(KEY, 1));
            report(0, B, running(KEY, 2));
            report(0, C, List.of());

            assertThat(revoked(A)).containsExactly(term(KEY, 1));
            assertThat(revoked(B)).isEmpty();
        }

        @Test
        void a_resolver_that_fails_is_told_of_and_the_oldest_term_wins() {
            for (ConflictResolver broken : List.<ConflictResolver>of(
                    (key, terms) -> {
                        throw new IllegalStateException("thrown on purpose by a resolver");
                    },
                    (key, terms) -> {
                        throw new LinkageError(
                                "thrown on purpose by a resolver"); // An error must not end all work of the registry.
                    },
                    (key, terms) -> new Contender(
                            "nobody", new UUID(0, 0), 1, terms.get(0).since()))) {
                resolver = broken;
                registry = registry(0);
                report(0, A, running(KEY, 2));
                report(0, B, running(KEY, 1));
                report(0, C, List.of());

                assertThat(revoked(A)).containsExactly(term(KEY, 2));
                assertThat(revoked(B)).isEmpty();
            }
        }

        @Test
        void a_conflict_with_a_member_that_is_silent_for_long_is_decided_without_it() {
            report(0, A, running(KEY, 2));
            report(0, B, running(KEY, 1));
            assertThat(revoked(A)).isEmpty();

            tick(SETTLE);
            assertThat(revoked(A)).containsExactly(term(KEY, 2));

            report(20, C, running(KEY, 0));
            assertThat(revoked(B)).containsExactly(term(KEY, 1));
        }

        @Test
        void a_report_that_crosses_a_grant_does_not_take_it_back() {
            report(0, A, List.of());
            report(0, C, List.of());
            report(0, B, List.of(), KEY);
            Term term = granted(B).get(0);

            report(1, B, 2, 0, List.of(), KEY); // The member sent this before the grant arrived.
            assertThat(granted(B)).isEmpty();
            report(2, B, 3, 1, List.of(new ReportedTerm(KEY, term.token(), 0, Stage.RUNNING)));
            assertThat(confirmed(B)).containsExactly(term);
        }

        @Test
        void a_grant_that_its_member_does_not_report_later_is_free_again() {
            report(0, A, List.of(), KEY);
            report(0, B, List.of());
            report(0, C, List.of(), KEY);
            assertThat(granted(A)).hasSize(1);

            report(1, A, 2, 1, List.of());

            assertThat(granted(C)).hasSize(1);
        }

        @Test
        void a_repeated_report_changes_nothing_but_what_has_changed() {
            report(0, A, List.of(), KEY, OTHER);
            report(0, B, running(KEY, 7));
            report(0, C, List.of());

            report(1, A, 2, 1, List.of(held(OTHER, grantedOther(), Stage.RUNNING)), KEY);
            report(1, B, 2, 0, running(KEY, 7));
            assertThat(out).hasSize(1);
            assertThat(confirmed(B)).containsExactly(term(KEY, 7));
            report(2, B, 3, 0, List.of());
            assertThat(granted(A)).extracting(Term::key).containsExactly(KEY);
        }

        private long grantedOther() {
            return granted(A).get(0).token();
        }

        /** An attacker may record a message and play it back. */
        @Test
        void a_report_that_came_before_a_later_one_says_nothing() {
            report(0, A, 1, 0, List.of());
            report(0, B, 2, 0, running(KEY, 7));
            report(0, C, 1, 0, List.of(), KEY);

            report(1, B, 1, 0, List.of());

            assertThat(granted(C)).isEmpty();
        }

        @Test
        void a_member_with_another_lease_is_refused() {
            report(0, A, List.of());
            Who other = new Who("b", new UUID(2, 2), 5000, 0);
            hear(0, B, new Report(view.id(), 1, 0, other, 0, PossibleHolders.NONE, running(KEY, 7), List.of(KEY)));

            assertThat(out).hasSize(1);
            assertThat(sent(out, B, Refuses.class)).hasSize(1);
            change(1, B, List.of(), List.of(), List.of(OTHER));
            tick(SETTLE);
            assertThat(out).isEmpty();
        }

        @Test
        void the_holder_is_told_once_all_have_reported() {
            hear(0, B, new Ask(view.id(), 4, KEY));
            report(0, A, List.of());
            report(0, C, running(KEY, 7));
            assertThat(sent(out, B, Told.class)).isEmpty();

            report(0, B, List.of());

            Told told = sent(out, B, Told.class).get(0);
            assertThat(told.question()).isEqualTo(4);
            assertThat(told.holder())
                    .hasValueSatisfying(holder -> assertThat(holder)
                            .extracting(Contender::node, Contender::token)
                            .containsExactly("node-3", 7L));
            hear(0, B, new Ask(view.id(), 5, OTHER));
            assertThat(sent(out, B, Told.class).get(0).holder()).isEmpty();
        }
    }

    @Nested
    class WithAQuorum {
        WithAQuorum() {
            settings = Cast.TWO_OF_THREE;
            registry = registry(0);
        }

        @Test
        void the_settle_restarts_after_a_gap_in_the_numbers_of_views() {
            allReport(KEY);
            Registry previous = registry;
            view = view(7, A, B, C);
            registry = registry(0);
            registry.continueSettleOf(previous);
            report(5, A, List.of(), KEY);
            report(5, B, List.of());

            assertThat(registry.wakeAt())
                    .isEqualTo(5 * SECOND + settings.lease().settle());
        }

        @Test
        void a_free_key_is_granted_a_settle_after_the_nth_report() {
            report(1, A, List.of(), KEY);
            tick(100);
            assertThat(out).isEmpty();
            report(100, B, List.of());
            assertThat(registry.wakeAt()).isEqualTo((long) ((100 + SETTLE) * SECOND));
            tick(100 + SETTLE - 0.1);
            assertThat(out).isEmpty();

            tick(100 + SETTLE);

            assertThat(granted(A)).hasSize(1);
        }

        private void reportWith(double now, Peer from, PossibleHolders holders, ClusterKey... wants) {
            hear(now, from, new Report(view.id(), 1, 0, who(from, settings), 0, holders, List.of(), List.of(wants)));
        }

        @Test
        void a_free_key_is_granted_at_once_when_all_have_reported_whom_an_open_view_had() {
            reportWith(1, A, new PossibleHolders(true, List.of(A, B)), KEY);
            assertThat(granted(A)).isEmpty();

            reportWith(2, B, new PossibleHolders(true, List.of(A, B)));

            assertThat(granted(A)).hasSize(1);
            assertThat(sent(out, A, Confirms.class)).anyMatch(Confirms::open);
        }

        @Test
        void one_who_is_missing_is_waited_for() {
            reportWith(1, A, new PossibleHolders(true, List.of(A, B)), KEY);
            reportWith(2, B, new PossibleHolders(true, List.of(A, B, new Peer(9, 9))));

            assertThat(granted(A)).isEmpty();
            assertThat(registry.wakeAt()).isEqualTo((long) ((2 + SETTLE) * SECOND));
        }

        @Test
        void those_who_have_all_just_come_account_for_nobody() {
            reportWith(1, A, new PossibleHolders(false, List.of(A, B)), KEY);
            reportWith(2, B, PossibleHolders.NONE);

            assertThat(granted(A)).isEmpty();
        }

        @Test
        void the_settle_is_not_put_off_by_further_reports() {
            report(0, A, List.of(), KEY);
            report(0, B, List.of());
            report(10, C, List.of());

            tick(SETTLE);

            assertThat(granted(A)).hasSize(1);
        }

        @Test
        void a_running_child_is_confirmed_at_once() {
            report(0, A, running(KEY, 7));

            assertThat(confirmed(A)).containsExactly(term(KEY, 7));
        }

        @Test
        void once_it_is_open_a_key_that_comes_free_is_granted_at_once() {
            report(0, A, running(KEY, 7));
            report(0, B, List.of(), KEY);
            tick(SETTLE);

            change(20, A, List.of(term(KEY, 7)), List.of(), List.of());

            assertThat(granted(B)).hasSize(1);
        }

        @Test
        void a_second_holder_is_a_bug_and_both_are_stopped() {
            report(0, A, running(KEY, 7));
            report(0, B, running(KEY, 8));

            assertThat(confirmed(B)).isEmpty();
            assertThat(revoked(A)).containsExactly(term(KEY, 7));
            assertThat(revoked(B)).containsExactly(term(KEY, 8));
            assertThat(only(out, Action.Alarm.class))
                    .singleElement()
                    .satisfies(alarm -> assertThat(alarm.problem().toString())
                            .contains("TWO_HOLDERS")
                            .contains("node-1 and node-2"));
        }

        @Test
        void a_report_that_comes_after_its_key_was_granted_is_of_a_child_that_is_down_and_no_bug() {
            report(0, A, List.of(), KEY);
            report(0, B, List.of());
            tick(SETTLE);
            assertThat(granted(A)).hasSize(1);

            report(20, C, running(KEY, 7));

            assertThat(confirmed(C)).isEmpty();
            assertThat(revoked(C)).containsExactly(term(KEY, 7));
            assertThat(revoked(A)).isEmpty();
            assertThat(only(out, Action.Alarm.class)).isEmpty();
        }

        @Test
        void a_view_that_two_quorums_fit_in_grants_nothing() {
            view = view(5, A, B, C, new Peer(4, 4));
            registry = registry(0);
            report(0, A, running(OTHER, 7), KEY);
            assertThat(confirmed(A)).containsExactly(term(OTHER, 7));
            report(0, B, List.of());
            report(0, C, List.of());

            tick(1000);

            assertThat(registry.isOpen()).isFalse();
            assertThat(out).isEmpty();
            assertThat(registry.wakeAt()).isEqualTo(Long.MAX_VALUE);
        }
    }
}

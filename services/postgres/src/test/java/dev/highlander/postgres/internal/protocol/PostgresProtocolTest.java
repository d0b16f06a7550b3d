package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.BACKEND;
import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE_LOCK;
import static dev.highlander.postgres.internal.protocol.HandTurned.MILLI;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.postgres.internal.protocol.Presence.Standing;
import dev.highlander.spi.Sent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the protocol does beside the rules: contention, withdrawal, checks, polls, and what it makes of nonsense. */
class PostgresProtocolTest {
    private final HandTurned node = HandTurned.connected();

    private static String digestOf(LockId... locks) {
        Set<LockId> all = new HashSet<>();
        all.addAll(List.of(locks));
        all.add(LEASE_LOCK);
        return Digest.of(all);
    }

    @Nested
    class Withdrawal {
        @Test
        void before_any_try_nothing_is_tried() {
            node.claim(1, KEY);
            node.withdraw(1);

            assertThat(node.next()).isNull();
        }

        @Test
        void during_the_try_the_grant_is_released_unseen() {
            node.claim(1, KEY);
            node.take(Request.Try.class);
            node.withdraw(1);
            node.answer(node.got(Set.of(KEY)));
            node.marked();

            node.unlocked();
            assertThat(node.told()).isEmpty();
            assertThat(node.next()).isNull();
        }

        @Test
        void before_the_mark_the_grant_is_released_unseen() {
            node.claim(1, KEY);
            node.got(KEY);
            node.withdraw(1);

            node.unlocked();
            assertThat(node.told()).isEmpty();
        }

        @Test
        void of_a_grant_that_was_told_leaves_it_granted_until_it_is_released() {
            Action.Grant granted = node.granted(1, KEY);
            node.withdraw(1);
            assertThat(node.next()).isNull();

            node.release(granted.hold());
            node.unlocked();
            node.pass(5 * SECOND);
            assertThat(node.nothingTold()).as("the claim is gone").isTrue();
        }

        @Test
        void is_idempotent_and_of_an_unknown_claim_nothing() {
            node.claim(1, KEY);
            node.withdraw(1);
            node.withdraw(1);
            node.withdraw(99);
            node.release(99);

            assertThat(node.next()).isNull();
        }

        @Test
        void without_a_session_is_remembered_when_there_is_one() {
            HandTurned offline = new HandTurned();
            offline.claim(1, KEY);
            offline.claim(2, OTHER_KEY);
            offline.withdraw(1);
            offline.connect();

            assertThat(offline.take(Request.Try.class).locks()).containsExactly(OTHER_KEY);
        }
    }

    @Nested
    class Release {
        @Test
        void ends_with_the_lock_given_back_and_the_claim_still_queued() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.cleaned();

            node.got(KEY);
            node.marked();
            assertThat(node.take(Request.IssueTokens.class).locks())
                    .as("its own clean is evidence")
                    .containsExactly(KEY);
        }

        @Test
        void twice_is_once() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.release(term.hold());
            node.cleaned();
            node.release(term.hold());

            assertThat(node.take(Request.Try.class).locks()).containsExactly(KEY);
        }

        @Test
        void while_clean_is_out_changes_nothing() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.take(Request.Clean.class);
            node.release(term.hold());
            node.withdraw(1);
            node.answer(new Reply.Applied(Set.of(KEY)));

            assertThat(node.next()).isNull();
        }

        @Test
        void comes_before_new_tries_and_runs() {
            node.hearRun(7, OTHER_KEY, 4);
            node.hearClean(7, OTHER_KEY, 4);
            Action.Start term = node.startable(1, KEY, 5);
            node.granted(2, OTHER_KEY);
            node.claim(3, LockId.of(44));
            node.release(term.hold());

            node.cleaned();
            assertThat(node.next()).isInstanceOf(Request.IssueTokens.class);
        }
    }

    @Nested
    class TheLossOfASession {
        @Test
        void is_told_to_everyone_who_was_told_of_a_grant_and_has_not_given_it_up() {
            Action.Start running = node.startable(1, KEY, 5);
            Action.Grant settling = node.granted(2, OTHER_KEY);
            node.claim(3, LockId.of(44));
            node.got(LockId.of(44));
            node.disconnected(Loss.DISCONNECTED);

            assertThat(node.told())
                    .containsExactlyInAnyOrder(
                            new Action.Lose(running.hold(), Loss.DISCONNECTED),
                            new Action.Lose(settling.hold(), Loss.DISCONNECTED));
        }

        @Test
        void is_told_once() {
            node.startable(1, KEY, 5);
            node.disconnected(Loss.DISCONNECTED);
            node.told();
            node.disconnected(Loss.REVOKED);
            node.connect();
            node.disconnected(Loss.DISCONNECTED);

            assertThat(node.nothingTold()).isTrue();
        }

        @Test
        void is_not_told_to_who_has_given_up() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.disconnected(Loss.DISCONNECTED);
            assertThat(node.told()).isEmpty();

            node.connect();
            assertThat(node.take(Request.Try.class).locks()).containsExactly(KEY);
        }

        @Test
        void keeps_the_key_from_being_tried_until_its_loser_has_released() {
            Action.Start term = node.startable(1, KEY, 5);
            node.disconnected(Loss.DISCONNECTED);
            node.connect();
            node.claim(2, KEY);
            assertThat(node.next()).as("its child may still run").isNull();

            node.release(term.hold());
            assertThat(node.take(Request.Try.class).locks()).containsExactly(KEY);
        }

        @Test
        void is_not_in_the_digest_of_the_next_session() {
            node.startable(1, KEY, 5);
            node.disconnected(Loss.DISCONNECTED);
            node.on(new Event.Connected(BACKEND, null));

            assertThat(node.take(Request.Beat.class).digest()).isEqualTo(digestOf());
        }

        @Test
        void on_a_standby_is_revocation() {
            node.startable(1, KEY, 5);
            node.claim(2, OTHER_KEY);
            node.take(Request.Try.class);
            node.answer(new Reply.Acquired(Set.of(OTHER_KEY), false, 0));

            List<Action> told = node.told();
            assertThat(told).hasSize(2).contains(new Action.Distrust(ProtocolProblems.inRecovery()));
            assertThat(((Action.Lose) told.get(0)).why()).isEqualTo(Loss.REVOKED);
            assertThat(node.next()).isNull();
        }

        @Test
        void comes_with_another_lease_in_the_namespace() {
            Action.Start term = node.startable(1, KEY, 5);
            node.hear(7, "run " + OTHER_KEY.wire() + " 9 9999");

            assertThat(node.told())
                    .containsExactly(
                            new Action.Lose(term.hold(), Loss.REVOKED),
                            new Action.Distrust(ProtocolProblems.leaseDiffers(LEASE, 9999)));
            assertThat(node.next()).isNull();
        }
    }

    /** Two wrappers of one key inside one process exclude each other. */
    @Nested
    class TwoClaimsOfOneKey {
        @Test
        void are_tried_as_one_and_granted_to_the_first() {
            node.claim(1, KEY);
            node.claim(2, KEY);
            node.got(KEY);
            node.marked();

            assertThat(node.the(Action.Grant.class).claim()).isEqualTo(1);
            node.pass(5 * SECOND);
            assertThat(node.nothingTold()).isTrue();
        }

        @Test
        void take_turns() {
            node.claim(1, KEY);
            node.claim(2, KEY);
            List<Long> turns = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                node.got(KEY);
                node.marked();
                Action.Grant granted = node.the(Action.Grant.class);
                turns.add(granted.claim());
                node.release(granted.hold());
                node.unlocked();
            }

            assertThat(turns).containsExactly(1L, 2L, 1L, 2L);
        }

        @Test
        void the_second_does_not_get_the_hold_of_a_first_that_withdrew() {
            node.claim(1, KEY);
            node.claim(2, KEY);
            node.got(KEY);
            node.withdraw(1);
            node.marked();
            node.unlocked();
            node.got(KEY);
            node.marked();

            assertThat(node.the(Action.Grant.class).claim()).isEqualTo(2);
        }
    }

    @Nested
    class TrySchedule {
        @Test
        void a_held_lock_is_never_tried_again() {
            node.startable(1, KEY, 5);
            for (int i = 0; i < 20; i++) {
                node.turn(SECOND);
                node.hearFree(7, KEY);
                while (node.next() instanceof Request.Beat) {
                    node.answer(new Reply.Checked(true));
                }
                assertThat(node.next()).isNull();
            }
        }

        @Test
        void a_hold_that_is_being_given_back_is_not_tried_before_it_is() {
            Action.Start term = node.startable(1, KEY, 5);
            node.claim(2, KEY);
            node.release(term.hold());
            node.hearFree(7, KEY);
            assertThat(node.next()).isInstanceOf(Request.Clean.class);
            node.hearFree(7, KEY);
            node.cleaned();

            assertThat(node.next()).isInstanceOf(Request.Try.class);
        }

        /** A clean release wakes the next node at once. */
        @Test
        void free_is_followed_by_a_try_at_once() {
            node.claim(1, KEY);
            node.got();
            assertThat(node.next()).isNull();
            node.hearFree(7, OTHER_KEY);
            assertThat(node.next()).as("nobody here wants the other").isNull();
            node.hearFree(7, KEY);

            assertThat(node.take(Request.Try.class).locks()).containsExactly(KEY);
            node.got();
            assertThat(node.next()).as("once").isNull();
        }

        /** The message may be heard a moment before the lock is free. */
        @Test
        void a_try_that_fails_after_free_is_repeated_soon_unless_somebody_runs_it() {
            node.claim(1, KEY);
            node.got();
            node.hearFree(7, KEY);
            node.got();
            node.turn(10 * MILLI);
            assertThat(node.take(Request.Try.class).locks()).containsExactly(KEY);
            node.answer(node.gotNothing());

            node.hearFree(7, KEY);
            node.got();
            node.hearRun(8, KEY, 5);
            node.turn(10 * MILLI);
            assertThat(node.next()).isNull();
        }

        @Test
        void free_that_is_heard_while_a_try_is_out_is_followed_by_another() {
            node.claim(1, KEY);
            node.take(Request.Try.class);
            node.hearFree(7, KEY);
            node.answer(node.gotNothing());

            assertThat(node.take(Request.Try.class).locks()).containsExactly(KEY);
        }

        @Test
        void are_repeated_after_a_second_give_or_take_a_half() {
            for (double random : new double[] {0, 0.25, 0.999}) {
                HandTurned jittered = new HandTurned(new PostgresProtocol(LEASE, LEASE_LOCK, () -> random));
                jittered.claim(1, KEY);
                jittered.connect();
                jittered.got();
                assertThat(jittered.next()).isNull();
                long wait = jittered.protocol.wakeAt() - jittered.now;

                assertThat(wait).isEqualTo((long) (SECOND * (0.5 + random)));
                jittered.turn(wait);
                assertThat(jittered.next()).isInstanceOf(Request.Try.class);
            }
        }

        @Test
        void are_repeated_twice_in_a_short_lease() {
            Lease shortest = Lease.of(Duration.ofMillis(500));
            HandTurned brief = new HandTurned(new PostgresProtocol(shortest, LEASE_LOCK, () -> 0.5));
            brief.claim(1, KEY);
            brief.connect();
            brief.got();

            assertThat(brief.next()).isNull();
            assertThat(brief.protocol.wakeAt() - brief.now).isEqualTo(250 * MILLI);
            brief.turn(250 * MILLI);
            brief.take(Request.Beat.class);
            brief.answer(new Reply.Checked(true));
            assertThat(brief.next()).isInstanceOf(Request.Try.class);
        }

        @Test
        void are_over_with_the_last_claim_and_the_last_hold() {
            long firstCheck = node.protocol.wakeAt();
            node.claim(1, KEY);
            node.withdraw(1);
            assertThat(node.protocol.wakeAt()).as("withdrawn").isEqualTo(firstCheck);

            Action.Grant granted = node.granted(2, KEY);
            node.withdraw(2);
            node.release(granted.hold());
            node.unlocked();
            node.nextBeat();
            node.answer(new Reply.Checked(true));
            assertThat(node.next()).isNull();
            assertThat(node.protocol.wakeAt() - node.now).as("given back").isEqualTo(LEASE.nanos() / 2);
        }

        @Test
        void of_nothing_are_not_made() {
            node.pass(20 * SECOND);
            assertThat(node.protocol.wakeAt() - node.now).isGreaterThan(LEASE.heartbeat());
        }
    }

    @Nested
    class ManyKeys {
        private static final int COUNT = 2500;
        private final List<LockId> keys =
                LongStream.range(1000, 1000 + COUNT).mapToObj(LockId::of).toList();

        private void claimAll() {
            for (int i = 0; i < COUNT; i++) {
                node.claim(i, keys.get(i));
            }
        }

        private List<Integer> takeAllTries() {
            List<Integer> sizes = new ArrayList<>();
            while (node.next() instanceof Request.Try attempt) {
                sizes.add(attempt.locks().size());
                node.answer(node.gotNothing());
            }
            return sizes;
        }

        @Test
        void are_tried_a_thousand_in_a_statement_and_each_once() {
            claimAll();
            assertThat(takeAllTries()).containsExactly(1000, 1000, 500);
        }

        @Test
        void are_polled_more_slowly_so_that_polling_stays_cheap() {
            claimAll();
            takeAllTries();
            assertThat(node.protocol.wakeAt() - node.now).isEqualTo(Math.min(3 * SECOND, LEASE.nanos() / 2));
        }

        @Test
        void are_a_seconds_worth_up_to_a_full_statement_and_two_from_one_more_on() {
            for (int count : new int[] {1000, 1001}) {
                HandTurned many = HandTurned.connected();
                for (int i = 0; i < count; i++) {
                    many.claim(i, keys.get(i));
                }
                while (many.next() instanceof Request.Try) {
                    many.answer(many.gotNothing());
                }
                many.turn(1);
                assertThat(many.protocol.wakeAt() - many.now + 1).isEqualTo(count == 1000 ? SECOND : 2 * SECOND);
            }
        }

        @Test
        void share_one_mark_and_run_and_are_given_back_a_thousand_in_a_statement() {
            claimAll();
            while (node.next() instanceof Request.Try) {
                node.gotAll();
                node.marked();
            }
            List<Long> holds = node.told().stream()
                    .filter(Action.Grant.class::isInstance)
                    .map(notice -> ((Action.Grant) notice).hold())
                    .toList();
            assertThat(holds).hasSize(COUNT);

            node.pass(LEASE.settle());
            List<Integer> terms = new ArrayList<>();
            while (node.next() instanceof Request.IssueTokens begin) {
                terms.add(begin.locks().size());
                node.ran(5);
            }
            assertThat(terms).containsExactly(1000, 1000, 500);

            holds.forEach(node::release);
            List<Integer> given = new ArrayList<>();
            while (node.next() instanceof Request.Clean clean) {
                given.add(clean.terms().size());
                node.cleaned();
            }
            assertThat(given).containsExactly(1000, 1000, 500);
        }

        /** The server walks through all locks of the session after each statement. */
        @Test
        @Tag("slow")
        void of_ten_times_the_number_take_few_more_statements() {
            assertThat(statementsFor(50_000)).isLessThan(5 * statementsFor(5_000));
        }

        /** From the claims until all run, and until all are given back. */
        private static int statementsFor(int keys) {
            HandTurned many = HandTurned.connected();
            for (int i = 0; i < keys; i++) {
                many.claim(i, LockId.of(i));
            }
            int statements = 0;
            while (many.next() != null) {
                statements++;
                many.gotAll();
                many.marked();
            }
            List<Long> holds = many.told().stream()
                    .filter(Action.Grant.class::isInstance)
                    .map(notice -> ((Action.Grant) notice).hold())
                    .toList();
            assertThat(holds).hasSize(keys);
            many.pass(LEASE.settle());
            while (many.next() instanceof Request.IssueTokens) {
                many.ran(5);
                statements += 2;
            }
            holds.forEach(many::release);
            while (many.next() instanceof Request.Clean) {
                many.cleaned();
                statements++;
            }
            return statements;
        }
    }

    @Nested
    class Checks {
        @Test
        void the_first_comes_right_after_the_connection() {
            HandTurned fresh = new HandTurned();
            fresh.claim(1, KEY);
            fresh.on(new Event.Connected(BACKEND, null));

            assertThat(fresh.take(Request.Beat.class).digest()).isEqualTo(digestOf());
        }

        @Test
        void come_every_half_lease_while_nothing_is_held() {
            long before = node.now;
            assertThat(node.protocol.wakeAt()).isEqualTo(before + LEASE.nanos() / 2);
            node.turn(LEASE.nanos() / 2);

            assertThat(node.next()).isInstanceOf(Request.Beat.class);
        }

        @Test
        void come_every_fifth_of_the_lease_while_something_is_held() {
            long sent = node.now;
            node.granted(1, KEY);
            for (int i = 1; i <= 3; i++) {
                node.nextBeat();
                assertThat(node.now).isEqualTo(sent + i * LEASE.heartbeat());
                node.turn(300 * MILLI);
                node.answer(new Reply.Checked(true));
            }
        }

        @Test
        void come_before_everything_else() {
            Action.Start term = node.startable(1, KEY, 5);
            node.turn(LEASE.heartbeat());
            node.release(term.hold());

            assertThat(node.next()).isInstanceOf(Request.Beat.class);
        }

        @Test
        void carry_the_digest_of_every_lock_that_the_session_holds() {
            node.granted(1, KEY);
            Action.Grant other = node.granted(2, OTHER_KEY);
            node.turn(LEASE.heartbeat());
            assertThat(node.take(Request.Beat.class).digest()).isEqualTo(digestOf(KEY, OTHER_KEY));
            node.answer(new Reply.Checked(true));

            node.withdraw(2);
            node.release(other.hold());
            node.take(Request.Unlock.class);
            node.turn(LEASE.heartbeat());
            node.answer(new Reply.Applied(Set.of(OTHER_KEY)));
            assertThat(node.take(Request.Beat.class).digest()).isEqualTo(digestOf(KEY));
        }

        @Test
        void count_a_lock_until_it_is_given_back() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.turn(LEASE.heartbeat());

            assertThat(node.take(Request.Beat.class).digest()).isEqualTo(digestOf(KEY));
        }
    }

    @Nested
    class Closing {
        @Test
        void is_over_at_once_when_nothing_is_held() {
            node.claim(1, KEY);
            assertThat(node.protocol.isFinished()).isFalse();
            node.close();

            assertThat(node.protocol.isFinished()).isTrue();
            assertThat(node.next()).isNull();
        }

        @Test
        void waits_for_what_is_being_given_back() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.close();
            assertThat(node.protocol.isFinished()).isFalse();
            node.cleaned();

            assertThat(node.protocol.isFinished()).isTrue();
        }

        @Test
        void keeps_the_session_for_what_nobody_released() {
            Action.Start term = node.startable(1, KEY, 5);
            node.close();
            node.pass(3 * LEASE.nanos());
            assertThat(node.protocol.isFinished()).isFalse();

            node.release(term.hold());
            node.cleaned();
            assertThat(node.protocol.isFinished()).isTrue();
        }

        @Test
        void waits_for_a_loser_to_release_too() {
            Action.Start term = node.startable(1, KEY, 5);
            node.disconnected(Loss.DISCONNECTED);
            node.close();
            assertThat(node.protocol.isFinished()).isFalse();

            node.release(term.hold());
            assertThat(node.protocol.isFinished()).isTrue();
        }

        @Test
        void releases_unseen_what_was_not_told_yet() {
            node.claim(1, KEY);
            node.got(KEY);
            node.close();
            node.unlocked();

            assertThat(node.told()).isEmpty();
            assertThat(node.protocol.isFinished()).isTrue();
        }

        @Test
        void makes_a_later_claim_vain() {
            node.close();
            node.claim(2, KEY);

            assertThat(node.next()).isNull();
        }
    }

    /** What others are told who ask for the holders. */
    @Nested
    class TheStandingOfAKey {
        @Test
        void is_waiting_until_it_is_granted() {
            assertThat(node.protocol.standing(KEY)).as("nobody wants it").isEqualTo(Standing.WAITING);
            node.claim(1, KEY);
            assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.WAITING);
        }

        @Test
        void is_holding_through_the_settle_and_running_once_it_may_start() {
            Action.Grant granted = node.granted(1, KEY);
            assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.HOLDING);
            node.pass(granted.startNotBefore() - node.now);
            node.began(5);
            node.take(Request.AnnounceTerms.class);
            assertThat(node.protocol.standing(KEY)).as("no reply yet").isEqualTo(Standing.HOLDING);
            node.answer(new Reply.Applied(Set.of(KEY)));
            assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.RUNNING);
        }

        @Test
        void is_holding_while_it_is_given_back_and_waiting_after_that() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            assertThat(node.next()).isInstanceOf(Request.Clean.class);
            assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.HOLDING);
            node.cleaned();
            assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.WAITING);
        }

        @Test
        void is_waiting_when_the_session_is_lost_though_its_loser_has_not_released() {
            node.startable(1, KEY, 5);
            node.disconnected(Loss.DISCONNECTED);
            assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.WAITING);
        }
    }

    /** What is told of a term that another node runs. */
    @Nested
    class TheTokenOfAnothersTerm {
        @Test
        void is_that_of_the_run_that_the_holder_said() {
            assertThat(node.protocol.tokenHeard(KEY, 7)).as("nothing heard").isEmpty();
            node.hearRun(7, KEY, 5);
            assertThat(node.protocol.tokenHeard(KEY, 7)).hasValue(5);
            assertThat(node.protocol.tokenHeard(OTHER_KEY, 7)).isEmpty();
        }

        @Test
        void is_unknown_when_another_backend_holds_the_key_by_now() {
            node.hearRun(7, KEY, 5);
            assertThat(node.protocol.tokenHeard(KEY, 8)).isEmpty();
        }

        @Test
        void is_none_once_its_child_is_down() {
            node.hearRun(7, KEY, 5);
            node.hearClean(7, KEY, 5);
            assertThat(node.protocol.tokenHeard(KEY, 7)).isEmpty();
        }
    }

    @Test
    void an_answer_to_another_question_is_a_bug_and_says_so() {
        List<Request> requests = List.of(
                new Request.Beat("", Request.Says.NOTHING),
                new Request.Open(),
                new Request.Try(List.of(KEY)),
                new Request.IssueTokens(List.of(KEY), 0),
                new Request.AnnounceTerms(List.of(new Request.LockAndToken(KEY, 1)), null, false),
                new Request.Clean(List.of(new Request.LockAndToken(KEY, 1))),
                new Request.Unlock(List.of(KEY)));
        Map<Class<? extends Reply>, Reply> replies = Map.of(
                Reply.Checked.class, new Reply.Checked(true),
                Reply.Acquired.class, new Reply.Acquired(Set.of(KEY), true, 1),
                Reply.Began.class, new Reply.Began(Map.of(KEY, 1L)),
                Reply.Applied.class, new Reply.Applied(Set.of(KEY)));
        List<Class<? extends Reply>> answers = List.of(
                Reply.Checked.class,
                Reply.Checked.class,
                Reply.Acquired.class,
                Reply.Began.class,
                Reply.Applied.class,
                Reply.Applied.class,
                Reply.Applied.class);
        for (int i = 0; i < requests.size(); i++) {
            Request request = requests.get(i);
            Map<Class<? extends Reply>, Reply> others = new HashMap<>(replies);
            others.remove(answers.get(i));
            for (Reply other : others.values()) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> node.on(new Event.Replied(request, other, new Sent(node.now, 0))))
                        .withMessage("A reply " + other + " does not answer " + request + ".");
            }
        }
    }

    @Test
    void an_unlock_that_is_answered_for_a_lock_nobody_knows_changes_nothing() {
        node.granted(1, KEY);
        node.on(new Event.Replied(
                new Request.Unlock(List.of(OTHER_KEY)), new Reply.Applied(Set.of(OTHER_KEY)), new Sent(node.now, 0)));

        assertThat(node.protocol.standing(KEY)).isEqualTo(Standing.HOLDING);
        assertThat(node.nothingTold()).isTrue();
    }

    @Test
    void nothing_is_asked_without_a_session() {
        HandTurned offline = new HandTurned();
        offline.claim(1, KEY);

        assertThat(offline.next()).isNull();
        assertThat(offline.protocol.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_longer_lease_counts_anew_in_each_session_until_one_has_outlasted_it() {
        HandTurned refused = new HandTurned();
        refused.on(new Event.OtherLease(4 * LEASE.length().toMillis()));
        refused.on(new Event.OtherLease(2 * LEASE.length().toMillis()));
        refused.connect();
        refused.pass(3 * LEASE.settle());
        refused.disconnected(Loss.DISCONNECTED);

        refused.connect();
        Action.Grant grant = refused.granted(1, KEY);
        assertThat(grant.startNotBefore()).isEqualTo(refused.now + 4 * LEASE.settle());
        refused.withdraw(1);
        refused.release(grant.hold());
        refused.unlocked();
        refused.pass(5 * LEASE.settle());
        refused.disconnected(Loss.DISCONNECTED);

        refused.connect();
        assertThat(refused.granted(2, KEY).startNotBefore()).isEqualTo(refused.now + LEASE.settle());
    }

    @Test
    void the_longest_lease_in_the_run_of_another_node_counts_in_the_next_session() {
        HandTurned refused = HandTurned.connected();
        refused.hear(7, "run " + KEY.wire() + " 5 " + Lease.MAX.toMillis());

        refused.connect();
        assertThat(refused.granted(1, KEY).startNotBefore())
                .isEqualTo(refused.now + Lease.of(Lease.MAX).settle());
    }
}

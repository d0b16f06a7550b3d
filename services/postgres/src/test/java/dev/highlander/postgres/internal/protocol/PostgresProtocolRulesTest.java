package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.BACKEND;
import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.MILLI;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Loss;
import dev.highlander.spi.Sent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The six rules of the specification in {@code proof/spec}, one by one. */
class PostgresProtocolRulesTest {
    private final HandTurned node = HandTurned.connected();

    /** Tells whether the key, granted after {@code said} was heard, may start at once. */
    private boolean startsAtOnceAfter(String said) {
        node.claim(1, KEY);
        node.got(KEY);
        hear(said);
        node.marked();
        return node.the(Action.Grant.class).startNotBefore() == node.now;
    }

    /** Reads {@code "7 run 5, 7 clean 5"}: the backend, the word, and the token if there is one; {@code *} is another key. */
    private void hear(String said) {
        for (String one : said.isBlank() ? new String[0] : said.split(", ", -1)) {
            String[] words = one.split(" ", -1);
            LockId lock = words[1].endsWith("*") ? OTHER_KEY : KEY;
            int sender = Integer.parseInt(words[0]);
            switch (words[1].replace("*", "")) {
                case "run" -> node.hearRun(sender, lock, Long.parseLong(words[2]));
                case "clean" -> node.hearClean(sender, lock, Long.parseLong(words[2]));
                case "free" -> node.hearFree(sender, lock);
                default -> throw new AssertionError(one);
            }
        }
    }

    @Nested
    class Rule1MarkerAndEvidence {
        @Test
        void nobody_is_told_of_a_grant_before_its_mark_is_heard() {
            node.claim(1, KEY);
            node.got(KEY);
            assertThat(node.nothingTold()).isTrue();

            node.marked();
            assertThat(node.the(Action.Grant.class).claim()).isEqualTo(1);
        }

        @ParameterizedTest
        @CsvSource(delimiter = '|', textBlock = """
                7 run 5, 7 clean 5                          | yes | the last holder's child is down
                7 clean 5                                   | yes | its run was before our LISTEN
                7 run 5, 7 clean 5, 8 run 6, 8 clean 6      | yes | one after the other
                7 run 5, 8 clean 5, 7 clean 5               | yes | a wrong one does not spoil the right one
                7 run 5, 7 clean 5, 9 clean 4               | yes | nothing ran since
                7 run 5, 7 clean 5, 7 free, 8 free          | yes | free says nothing
                100 run 5, 100 clean 5                      | yes | our own earlier term on this session
                ''                                          | no  | nothing is known
                7 run 5                                     | no  | it runs
                100 run 5                                   | no  | our own earlier term, never cleaned
                7 run 5, 8 clean 5                          | no  | another backend's clean
                7 run 5, 7 clean 4                          | no  | another term's clean
                7 run 5, 7 clean 6                          | no  | another term's clean, though a later one's
                7 run 5, 7 clean 5, 8 run 6                 | no  | it was clean, then it ran again
                7 clean 5, 7 run 5                          | no  | the wrong way round
                7 run 5, 7 clean 5, 7 run 6, 7 clean 5      | no  | the same backend, the earlier term
                7 run 5, 7 free                             | no  | free says nothing
                7 run* 5, 7 clean* 5                        | no  | another key
                7 run 5, 7 clean* 5                         | no  | another key's clean
                """)
        void evidenceIsThatTheLastRunOrCleanHeardIsClean(String said, String evidence, String why) {
            assertThat(startsAtOnceAfter(said)).as(why).isEqualTo(evidence.equals("yes"));
        }

        @Test
        void evidence_may_come_before_the_grant_too() {
            hear("7 run 5, 7 clean 5");
            assertThat(startsAtOnceAfter("")).isTrue();
        }

        @Test
        void what_is_heard_after_the_mark_is_none() {
            hear("7 run 5");
            node.granted(1, KEY);
            hear("7 clean 5");

            assertThat(node.next()).isNull();
            node.pass(LEASE.settle() - 1);
            assertThat(node.next()).isNull();
        }

        @Test
        void a_mark_with_another_number_is_not_the_mark() {
            node.claim(1, KEY);
            node.got(KEY);
            node.hear(BACKEND, "mark " + (node.mark() + 1));
            node.hear(BACKEND, "mark " + (node.mark() - 1));

            assertThat(node.nothingTold()).isTrue();
        }

        @Test
        void a_mark_that_another_backend_sent_is_not_the_mark() {
            node.claim(1, KEY);
            node.got(KEY);
            node.hear(BACKEND + 1, "mark " + node.mark());

            assertThat(node.nothingTold()).isTrue();
        }

        @Test
        void nothing_else_is_tried_before_the_mark_is_heard() {
            node.claim(1, KEY);
            node.got(KEY);
            node.claim(2, OTHER_KEY);
            assertThat(node.next()).isNull();

            node.marked();
            assertThat(node.take(Request.Try.class).locks()).containsExactly(OTHER_KEY);
        }

        @Test
        void what_an_earlier_session_heard_is_worth_nothing() {
            hear("7 run 5, 7 clean 5");
            node.disconnected(Loss.DISCONNECTED);
            node.connect();

            assertThat(startsAtOnceAfter("")).isFalse();
        }

        @Test
        void a_grant_of_an_earlier_session_is_forgotten() {
            node.claim(1, KEY);
            node.got(KEY);
            node.disconnected(Loss.DISCONNECTED);
            node.connect();
            node.marked();

            assertThat(node.nothingTold()).isTrue();
            assertThat(node.take(Request.Try.class).locks()).containsExactly(KEY);
        }

        @Test
        void what_is_heard_without_a_session_is_worth_nothing() {
            node.disconnected(Loss.DISCONNECTED);
            hear("7 run 5, 7 clean 5");
            node.connect();

            assertThat(startsAtOnceAfter("")).isFalse();
        }

        @Test
        void a_term_given_up_before_it_ran_leaves_the_evidence_as_it_was() {
            hear("7 run 5, 7 clean 5");
            Action.Grant first = node.granted(1, KEY);
            node.withdraw(1);
            node.release(first.hold());
            node.unlocked();

            assertThat(startsAtOnceAfter("")).isTrue();
        }

        @Test
        void a_mark_that_is_not_heard_ends_the_session() {
            node.claim(1, KEY);
            node.got(KEY);
            node.turn(LEASE.replyLimit());
            assertThat(node.next()).isInstanceOf(Request.Beat.class);
            node.answer(new Reply.Checked(true));
            assertThat(node.next()).isNull();
            assertThat(node.protocol.wakeAt()).isEqualTo(node.now + 1);

            node.turn(1);
            assertThat(node.next()).isNull();
            assertThat(node.the(Action.Distrust.class).why().code()).isEqualTo("DEAF");
        }
    }

    @Nested
    class Rule2Startable {
        @Test
        void a_term_begins_at_once_with_evidence() {
            hear("7 run 5, 7 clean 5");
            node.granted(1, KEY);

            assertThat(node.take(Request.IssueTokens.class).locks()).containsExactly(KEY);
        }

        @Test
        void a_term_begins_after_the_settle_without_evidence_and_not_before() {
            Action.Grant granted = node.granted(1, KEY);
            assertThat(granted.startNotBefore()).isEqualTo(node.now + LEASE.settle());
            node.pass(LEASE.settle() - 1);
            assertThat(node.next()).isNull();
            assertThat(node.protocol.wakeAt()).isEqualTo(granted.startNotBefore());

            node.turn(1);
            assertThat(node.take(Request.IssueTokens.class).locks()).containsExactly(KEY);
        }

        @Test
        void only_the_reply_to_run_makes_a_hold_startable() {
            hear("7 run 5, 7 clean 5");
            Action.Grant granted = node.granted(1, KEY);
            node.began(6);
            assertThat(node.nothingTold()).as("what has begun").isTrue();
            node.take(Request.AnnounceTerms.class);
            node.hearRun(BACKEND, KEY, 6);
            assertThat(node.nothingTold()).isTrue();

            node.answer(new Reply.Applied(Set.of(KEY)));
            assertThat(node.told()).containsExactly(new Action.Start(granted.hold(), 6));
        }

        @Test
        void a_run_whose_reply_is_lost_makes_nothing_startable() {
            hear("7 run 5, 7 clean 5");
            Action.Grant granted = node.granted(1, KEY);
            node.began(6);
            node.take(Request.AnnounceTerms.class);
            node.loseAnswer();
            node.disconnected(Loss.DISCONNECTED);

            assertThat(node.told()).containsExactly(new Action.Lose(granted.hold(), Loss.DISCONNECTED));
        }

        @Test
        void a_hold_runs_once() {
            node.startable(1, KEY, 5);
            node.pass(3 * LEASE.nanos());

            assertThat(node.nothingTold()).isTrue();
            assertThat(node.next()).isNull();
        }
    }

    @Nested
    class Rule3Clean {
        @Test
        void a_term_that_ran_says_clean_with_its_token_and_is_given_back_by_that() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            assertThat(node.take(Request.Clean.class).terms()).containsExactly(new Request.LockAndToken(KEY, 5));

            node.answer(new Reply.Applied(Set.of(KEY)));
            assertThat(node.next()).isInstanceOf(Request.Try.class);
        }

        @Test
        void nothing_is_said_before_the_claimant_gives_up() {
            node.startable(1, KEY, 5);
            node.withdraw(1);

            assertThat(node.next()).isNull();
        }

        @Test
        void a_hold_given_up_while_settling_only_unlocks() {
            Action.Grant granted = node.granted(1, KEY);
            node.release(granted.hold());

            assertThat(node.take(Request.Unlock.class).locks()).containsExactly(KEY);
        }

        @Test
        void a_hold_given_up_with_evidence_but_before_run_only_unlocks() {
            hear("7 run 5, 7 clean 5");
            Action.Grant granted = node.granted(1, KEY);
            node.release(granted.hold());

            assertThat(node.take(Request.Unlock.class).locks()).containsExactly(KEY);
        }

        @Test
        void a_hold_given_up_while_run_is_out_says_clean_and_is_never_startable() {
            hear("7 run 5, 7 clean 5");
            Action.Grant granted = node.granted(1, KEY);
            node.began(6);
            node.take(Request.AnnounceTerms.class);
            node.release(granted.hold());
            node.answer(new Reply.Applied(Set.of(KEY)));

            assertThat(node.nothingTold()).isTrue();
            assertThat(node.take(Request.Clean.class).terms()).containsExactly(new Request.LockAndToken(KEY, 6));
        }

        @Test
        void nothing_starts_under_a_hold_after_its_clean() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.cleaned();
            node.pass(2 * LEASE.settle());

            assertThat(node.nothingTold()).isTrue();
        }

        @Test
        void after_a_reconnect_nothing_is_said_of_the_earlier_term() {
            Action.Start term = node.startable(1, KEY, 5);
            node.disconnected(Loss.DISCONNECTED);
            node.connect();
            node.withdraw(1);
            node.release(term.hold());

            assertThat(node.next()).isNull();
        }
    }

    @Nested
    class Rule4Guard {
        @Test
        void a_term_that_did_not_begin_ends_the_session() {
            hear("7 run 5, 7 clean 5");
            Action.Grant granted = node.granted(1, KEY);
            node.take(Request.IssueTokens.class);
            node.answer(new Reply.Began(Map.of()));

            assertThat(node.told())
                    .containsExactly(
                            new Action.Lose(granted.hold(), Loss.REVOKED),
                            new Action.Distrust(ProtocolProblems.lockGone()));
        }

        @Test
        void a_run_that_said_nothing_ends_the_session() {
            hear("7 run 5, 7 clean 5");
            Action.Grant granted = node.granted(1, KEY);
            node.began(6);
            node.take(Request.AnnounceTerms.class);
            node.answer(new Reply.Applied(Set.of()));

            assertThat(node.told())
                    .containsExactly(
                            new Action.Lose(granted.hold(), Loss.REVOKED),
                            new Action.Distrust(ProtocolProblems.lockGone()));
        }

        @Test
        void a_run_that_was_said_for_some_ends_the_session_for_all() {
            hear("7 run 5, 7 clean 5, 7 run* 5, 7 clean* 5");
            node.claim(1, KEY);
            node.claim(2, OTHER_KEY);
            node.got(KEY, OTHER_KEY);
            node.marked();
            node.told();
            node.began(6);
            node.take(Request.AnnounceTerms.class);
            node.answer(new Reply.Applied(Set.of(KEY)));

            assertThat(node.told())
                    .hasSize(3)
                    .noneMatch(Action.Start.class::isInstance)
                    .contains(new Action.Distrust(ProtocolProblems.lockGone()));
        }

        @Test
        void a_clean_that_said_nothing_ends_the_session() {
            Action.Start term = node.startable(1, KEY, 5);
            node.release(term.hold());
            node.take(Request.Clean.class);
            node.answer(new Reply.Applied(Set.of()));

            assertThat(node.told()).containsExactly(new Action.Distrust(ProtocolProblems.lockGone()));
            assertThat(node.next()).isNull();
        }

        @Test
        void an_unlock_of_what_is_not_held_ends_the_session() {
            Action.Grant granted = node.granted(1, KEY);
            node.release(granted.hold());
            node.take(Request.Unlock.class);
            node.answer(new Reply.Applied(Set.of()));

            assertThat(node.told()).containsExactly(new Action.Distrust(ProtocolProblems.lockGone()));
        }
    }

    @Nested
    class Rule5Settle {
        @Test
        void it_counts_from_the_receipt_of_the_grants_reply() {
            node.claim(1, KEY);
            node.take(Request.Try.class);
            node.turn(700 * MILLI);
            long received = node.now;
            node.answer(node.got(Set.of(KEY)));
            node.turn(300 * MILLI);
            node.marked();

            assertThat(node.the(Action.Grant.class).startNotBefore()).isEqualTo(received + LEASE.settle());
        }

        @Test
        void it_is_longer_than_a_lease_even_on_clocks_that_differ_by_ten_percent_each() {
            assertThat(LEASE.settle() / 1.1).isGreaterThanOrEqualTo(LEASE.nanos() / 0.9);
        }

        @Test
        void it_is_never_carried_over_to_another_session() {
            node.granted(1, KEY);
            node.pass(LEASE.settle() - SECOND);
            node.disconnected(Loss.DISCONNECTED);
            long hold = node.the(Action.Lose.class).hold();
            node.release(hold);
            node.connect();
            node.got(KEY);
            node.marked();

            assertThat(node.the(Action.Grant.class).startNotBefore()).isEqualTo(node.now + LEASE.settle());
        }

        @Test
        void it_is_never_carried_over_to_another_hold() {
            Action.Grant first = node.granted(1, KEY);
            node.pass(LEASE.settle() - SECOND);
            node.release(first.hold());
            node.unlocked();
            node.got(KEY);
            node.marked();

            assertThat(node.the(Action.Grant.class).startNotBefore()).isEqualTo(node.now + LEASE.settle());
        }

        @Test
        void each_hold_has_its_own() {
            node.claim(1, KEY);
            node.claim(2, OTHER_KEY);
            node.got(KEY);
            node.marked();
            Action.Grant first = node.the(Action.Grant.class);
            node.pass(2 * SECOND);
            node.hearFree(7, OTHER_KEY);
            node.got(OTHER_KEY);
            node.marked();
            Action.Grant second = node.the(Action.Grant.class);
            assertThat(second.startNotBefore() - first.startNotBefore()).isEqualTo(2 * SECOND);

            node.pass(first.startNotBefore() - node.now);
            assertThat(node.take(Request.IssueTokens.class).locks()).containsExactly(KEY);
        }
    }

    @Nested
    class Rule6Trust {
        @Test
        void it_counts_from_the_sending_of_the_check() {
            node.startable(1, KEY, 5);
            node.told();
            node.nextBeat();
            long sent = node.now;
            node.turn(SECOND);
            node.answer(new Reply.Checked(true));

            assertThat(node.told()).containsExactly(new Action.Trust(new Sent(sent, 0)));
        }

        @Test
        void of_a_grant_it_counts_from_the_sending_of_the_try() {
            node.claim(1, KEY);
            long sent = node.now;
            node.take(Request.Try.class);
            node.turn(500 * MILLI);
            node.answer(node.got(Set.of(KEY)));
            node.turn(500 * MILLI);
            node.marked();

            assertThat(node.the(Action.Grant.class).sent()).isEqualTo(new Sent(sent, 0));
        }

        @Test
        void checks_go_on_during_a_settle() {
            node.granted(1, KEY);
            node.pass(LEASE.settle());

            List<Action> told = node.told();
            assertThat(told).hasSizeBetween(5, 7).allMatch(Action.Trust.class::isInstance);
            Action.Trust last = (Action.Trust) told.get(told.size() - 1);
            assertThat(node.now - last.sent().at()).isLessThanOrEqualTo(LEASE.heartbeat());
        }

        @Test
        void a_check_that_fails_ends_the_session() {
            Action.Start term = node.startable(1, KEY, 5);
            node.turn(LEASE.heartbeat());
            node.take(Request.Beat.class);
            node.answer(new Reply.Checked(false));

            assertThat(node.told())
                    .containsExactly(
                            new Action.Lose(term.hold(), Loss.REVOKED),
                            new Action.Distrust(ProtocolProblems.lockGone()));
        }

        @Test
        void a_reply_that_comes_after_the_sessions_end_confirms_nothing() {
            node.startable(1, KEY, 5);
            node.turn(LEASE.heartbeat());
            node.take(Request.Beat.class);
            node.disconnected(Loss.DISCONNECTED);
            node.told();
            node.answer(new Reply.Checked(true));

            assertThat(node.told()).isEmpty();
        }
    }
}

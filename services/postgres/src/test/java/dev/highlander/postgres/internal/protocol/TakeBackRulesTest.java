package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.BACKEND;
import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE_LOCK;
import static dev.highlander.postgres.internal.protocol.HandTurned.MILLI;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import dev.highlander.lock.Loss;
import dev.highlander.postgres.LedgerTerm.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 11, step by step: a holder takes its key back after an outage, and a standby makes way for it. */
class TakeBackRulesTest {
    private static final int OTHER_NODE = 7;
    private static final int NEXT_BACKEND = BACKEND + 1;
    private static final long TOKEN = 5;
    private static final Announcement GUARD = AnnouncementFormat.parse("0".repeat(31) + "1", "10.0.0.1:7000");
    private static final Announcement NEW_GUARD = AnnouncementFormat.parse("0".repeat(31) + "2", "10.0.0.1:7001");

    private final HandTurned node = new HandTurned();

    /** Starts a child that goes on when the session ends, and returns its hold. */
    private long start(long claim, LockId lock) {
        node.hearClean(OTHER_NODE, lock, TOKEN - 1);
        node.on(new Event.Claim(claim, lock, true, true));
        node.got(lock);
        node.marked();
        node.ran(TOKEN);
        return node.the(Action.Start.class).hold();
    }

    private void reconnect() {
        node.disconnected(Loss.DISCONNECTED);
        node.connect(NEXT_BACKEND);
    }

    private void getLocksAgain(LockId... locks) {
        node.got(locks);
        node.hear(NEXT_BACKEND, "mark " + node.mark());
    }

    private Request.AnnounceTerms answerRun() {
        Request.AnnounceTerms run = node.take(Request.AnnounceTerms.class);
        node.answer(new Reply.Applied(Set.copyOf(run.locks())));
        return run;
    }

    private Request.Beat answerCheck() {
        Request.Beat check = node.take(Request.Beat.class);
        node.answer(new Reply.Checked(true));
        return check;
    }

    private Request.Back failTry() {
        node.got();
        Request.Back back = node.take(Request.Back.class);
        node.answer(new Reply.Checked(true));
        return back;
    }

    private void takeKeyBack() {
        getLocksAgain(KEY);
        answerRun();
        answerCheck();
    }

    private void hearBack(int sender) {
        node.hear(sender, "back " + KEY.wire());
    }

    @Nested
    class Holder {
        private long hold;

        @BeforeEach
        void startChild() {
            node.connect();
            hold = start(1, KEY);
        }

        @Test
        void leaves_an_expired_key_alone_for_hours_and_claims_it_again_after_its_release() {
            node.disconnected(Loss.DISCONNECTED);
            node.on(new Event.Overdue(hold));
            node.connect();
            node.hearFree(OTHER_NODE, KEY);

            assertOnlyChecksForHours();
            start(2, OTHER_KEY);

            node.release(hold);
            node.got(KEY);
            node.marked();
            assertThat(node.the(Action.Grant.class).startNotBefore()).isEqualTo(node.now + LEASE.settle());
        }

        @Test
        void keeps_a_lock_that_came_too_late_for_hours_and_closes_after_its_release() {
            reconnect();
            node.got(KEY);
            node.on(new Event.Overdue(hold));
            node.hear(NEXT_BACKEND, "mark " + node.mark());
            node.the(Action.Lose.class);
            node.close();

            assertOnlyChecksForHours();
            assertThat(node.protocol.isFinished()).isFalse();

            node.release(hold);
            node.unlocked();
            assertThat(node.protocol.isFinished()).isTrue();
        }

        /** A reserved run keeps its lost hold for that long. */
        private void assertOnlyChecksForHours() {
            long from = node.now;
            for (int step = 0; step < 20_000; step++) {
                if (node.next() == null) {
                    node.turn(node.protocol.wakeAt() - node.now);
                } else {
                    answerCheck();
                }
            }
            node.pass(1);
            assertThat(node.now - from).isGreaterThan(2 * 3600 * HandTurned.SECOND);
            assertThat(node.nothingTold()).isTrue();
        }

        @Test
        void checks_exactly_the_locks_that_its_session_has() {
            node.turn(LEASE.heartbeat());
            Request.Beat withKey = answerCheck();
            node.disconnected(Loss.DISCONNECTED);
            node.on(new Event.Connected(NEXT_BACKEND, null));
            assertThat(answerCheck()).isNotEqualTo(withKey);

            getLocksAgain(KEY);
            answerRun();
            assertThat(answerCheck()).isEqualTo(withKey);
        }

        @Test
        void keeps_its_hold_when_the_connection_is_lost() {
            assertThat(node.protocol.isUnconfirmed(KEY)).isFalse();

            node.disconnected(Loss.DISCONNECTED);

            assertThat(node.told()).containsExactly(new Action.Interrupt(hold));
            assertThat(node.protocol.unconfirmed()).containsExactly(hold);
            assertThat(node.protocol.isUnconfirmed(KEY)).isTrue();
            assertThat(node.protocol.isUnconfirmed(OTHER_KEY)).isFalse();
        }

        @Test
        void loses_a_hold_whose_child_has_not_started() {
            node.on(new Event.Claim(2, OTHER_KEY, true, true));
            node.got(OTHER_KEY);
            node.marked();
            long settling = node.the(Action.Grant.class).hold();

            node.disconnected(Loss.DISCONNECTED);

            assertThat(node.told())
                    .containsExactly(new Action.Interrupt(hold), new Action.Lose(settling, Loss.DISCONNECTED));
        }

        @Test
        void loses_its_hold_if_the_next_session_is_refused() {
            node.disconnected(Loss.DISCONNECTED);

            node.disconnected(Loss.REVOKED);

            assertThat(node.the(Action.Lose.class)).isEqualTo(new Action.Lose(hold, Loss.REVOKED));
            assertThat(node.protocol.unconfirmed()).isEmpty();
        }

        @Test
        void announces_the_same_token_again_without_a_settle_or_a_second_start() {
            reconnect();
            getLocksAgain(KEY);

            assertThat(answerRun().terms()).containsExactly(new Request.LockAndToken(KEY, TOKEN));
            assertThat(node.told()).isEmpty();
        }

        @Test
        void is_confirmed_by_a_check_right_after_its_run() {
            reconnect();
            getLocksAgain(KEY);
            answerRun();
            assertThat(node.protocol.isUnconfirmed(KEY)).isTrue();

            answerCheck();

            assertThat(node.the(Action.Confirm.class).hold()).isEqualTo(hold);
            assertThat(node.protocol.unconfirmed()).isEmpty();
        }

        @Test
        void is_not_confirmed_by_a_check_before_its_run() {
            reconnect();
            getLocksAgain(KEY);
            node.turn(LEASE.heartbeat());

            answerCheck();

            assertThat(node.nothingTold()).isTrue();
            assertThat(node.protocol.unconfirmed()).containsExactly(hold);
        }

        @Test
        void expects_the_lock_in_a_check_only_once_it_has_the_lock_again() {
            node.disconnected(Loss.DISCONNECTED);
            node.on(new Event.Connected(NEXT_BACKEND, null));
            assertThat(answerCheck().digest()).isEqualTo(Digest.of(List.of(LEASE_LOCK)));

            getLocksAgain(KEY);
            answerRun();

            assertThat(answerCheck().digest()).isEqualTo(Digest.of(List.of(LEASE_LOCK, KEY)));
        }

        @Test
        void asks_for_its_key_after_a_failed_try_and_names_its_earlier_backend() {
            reconnect();

            assertThat(failTry()).isEqualTo(new Request.Back(List.of(KEY), List.of(BACKEND)));
        }

        @Test
        void names_every_earlier_backend_if_it_loses_a_second_session() {
            reconnect();
            node.disconnected(Loss.DISCONNECTED);
            node.connect(NEXT_BACKEND + 1);

            assertThat(failTry().former()).containsExactly(BACKEND, NEXT_BACKEND);
        }

        @Test
        void repeats_a_failed_try_after_a_short_pause() {
            reconnect();
            failTry();
            assertThat(node.next()).isNull();
            assertThat(node.protocol.wakeAt()).isEqualTo(node.now + 200 * MILLI);

            node.turn(200 * MILLI);

            assertThat(node.next()).isEqualTo(new Request.Try(List.of(KEY)));
        }

        @Test
        void tries_at_once_when_a_standby_has_made_way() {
            reconnect();
            failTry();

            node.hearFree(OTHER_NODE, KEY);

            assertThat(node.next()).isEqualTo(new Request.Try(List.of(KEY)));
        }

        @Test
        void waits_for_its_mark_before_it_asks_for_the_keys_that_it_did_not_get() {
            start(2, OTHER_KEY);
            reconnect();
            node.got(KEY);
            assertThat(node.next()).isNull();

            node.hear(NEXT_BACKEND, "mark " + node.mark());
            answerRun();
            answerCheck();

            assertThat(node.take(Request.Back.class).locks()).containsExactly(OTHER_KEY);
        }

        @Test
        void loses_its_hold_when_the_stop_is_due_and_tries_no_more() {
            reconnect();

            node.on(new Event.Overdue(hold));

            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.EXPIRED));
            assertThat(node.protocol.unconfirmed()).isEmpty();
            assertThat(node.protocol.standing(KEY)).isEqualTo(Presence.Standing.WAITING);
            assertThat(node.next()).isNull();
        }

        @Test
        void ignores_the_old_deadline_once_it_is_confirmed() {
            reconnect();
            takeKeyBack();
            node.told();

            node.on(new Event.Overdue(hold));

            assertThat(node.told()).isEmpty();
            assertThat(node.protocol.phase(KEY)).isEqualTo(Phase.STARTABLE);
        }

        @Test
        void keeps_a_grant_that_comes_too_late_until_its_child_is_down_and_sends_neither_run_nor_clean() {
            reconnect();
            node.take(Request.Try.class);
            node.on(new Event.Overdue(hold));
            node.answer(node.got(Set.of(KEY)));
            node.hear(NEXT_BACKEND, "mark " + node.mark());
            assertThat(node.next()).isNull();

            node.release(hold);

            assertThat(node.next()).isEqualTo(new Request.Unlock(List.of(KEY)));
        }

        @Test
        void loses_its_hold_on_the_run_of_a_later_term() {
            reconnect();

            node.hearRun(OTHER_NODE, KEY, TOKEN + 1);

            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.REVOKED));
        }

        @Test
        void loses_its_hold_on_the_clean_of_a_later_term() {
            reconnect();

            node.hearClean(OTHER_NODE, KEY, TOKEN + 1);

            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.REVOKED));
        }

        @Test
        void keeps_its_hold_on_the_run_of_its_own_term() {
            reconnect();
            getLocksAgain(KEY);
            answerRun();

            node.hearRun(NEXT_BACKEND, KEY, TOKEN);

            assertThat(node.told()).isEmpty();
        }

        @Test
        void loses_only_the_key_that_another_lock_service_has_taken() {
            start(2, OTHER_KEY);
            reconnect();
            getLocksAgain(KEY, OTHER_KEY);
            node.take(Request.AnnounceTerms.class);

            node.answer(new Reply.HeldElsewhere(Set.of(KEY)));

            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.CONFLICT));
            assertThat(answerRun().locks()).containsExactly(OTHER_KEY);
        }

        @Test
        void answers_back_from_an_earlier_holder_with_its_run() {
            hearBack(OTHER_NODE);

            assertThat(answerRun().terms()).containsExactly(new Request.LockAndToken(KEY, TOKEN));
            assertThat(node.told()).isEmpty();
        }

        @Test
        void does_not_answer_its_own_back() {
            hearBack(BACKEND);

            assertThat(node.next()).isNull();
        }
    }

    @Nested
    class HolderWithLedger {
        private final Lineage history = new Lineage(7, 3);
        private long hold;

        @BeforeEach
        void getTheLockAgain() {
            node.connectKeepingLedger(LEASE);
            hold = start(1, KEY);
            node.disconnected(Loss.DISCONNECTED);
            node.connectKeepingLedger(LEASE);
            node.got(KEY);
        }

        private void read(Map<LockId, LedgerRow> rows) {
            node.marked(new LedgerView(history, history, LEASE, rows));
        }

        @Test
        void goes_on_if_the_last_row_is_its_own_and_has_no_end() {
            read(Map.of(KEY, new LedgerRow(TOKEN, Outcome.HELD, LEASE, history)));

            assertThat(answerRun().terms()).containsExactly(new Request.LockAndToken(KEY, TOKEN));
            assertThat(node.told()).isEmpty();
        }

        @ParameterizedTest
        @CsvSource({"-1, HELD", "1, HELD", "0, CLEAN", "0, LOST"})
        void loses_its_hold_if_the_last_row_is_of_another_term_or_has_an_end(long termsLater, Outcome end) {
            read(Map.of(KEY, new LedgerRow(TOKEN + termsLater, end, LEASE, history)));

            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.REVOKED));
            assertThat(node.next()).isNull();
        }

        @Test
        void loses_its_hold_if_a_failover_has_lost_its_row() {
            read(Map.of());

            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.REVOKED));
        }
    }

    @Nested
    class HolderWithGuard {
        private Announcement guard = GUARD;
        private long hold;

        @BeforeEach
        void startChild() {
            node.protocol.announcing(() -> guard);
            node.connect();
            answerAsk();
            hold = start(1, KEY);
        }

        private void answerAsk() {
            node.take(Request.Ask.class);
            node.answer(new Reply.Checked(true));
        }

        @Test
        void names_the_same_guard_again() {
            reconnect();
            getLocksAgain(KEY);

            assertThat(answerRun().by()).isEqualTo(GUARD);
        }

        @Test
        void loses_its_hold_with_the_session_if_the_guard_has_died_before() {
            guard = NEW_GUARD;

            node.disconnected(Loss.DISCONNECTED);

            assertThat(node.the(Action.Lose.class)).isEqualTo(new Action.Lose(hold, Loss.DISCONNECTED));
        }

        @Test
        void loses_its_hold_if_the_guard_dies_before_the_key_is_back() {
            reconnect();

            guard = NEW_GUARD;

            assertThat(node.next()).isInstanceOf(Request.Ask.class);
            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.DISCONNECTED));
        }
    }

    @Nested
    class Standby {
        @BeforeEach
        void claim() {
            node.connect();
            node.claim(1, KEY);
        }

        @Test
        void unlocks_a_key_whose_grant_it_has_not_told_yet() {
            node.got(KEY);

            hearBack(OTHER_NODE);

            assertThat(node.next()).isEqualTo(new Request.Unlock(List.of(KEY)));
            assertThat(node.told()).isEmpty();
        }

        @Test
        void loses_a_hold_that_settles_and_unlocks_once_it_is_released() {
            node.got(KEY);
            node.marked();
            long hold = node.the(Action.Grant.class).hold();

            hearBack(OTHER_NODE);

            assertThat(node.told()).containsExactly(new Action.Lose(hold, Loss.REVOKED));
            assertThat(node.next()).isNull();
            node.release(hold);
            assertThat(node.next()).isEqualTo(new Request.Unlock(List.of(KEY)));
        }

        @Test
        void leaves_the_key_alone_for_one_poll_even_if_it_is_free() {
            node.got();
            node.turn(300 * MILLI); // so that the pause does not end with a regular poll
            hearBack(OTHER_NODE);
            node.hearFree(OTHER_NODE + 1, KEY);

            node.turn(Intervals.poll(LEASE) - 1);
            assertThat(node.next()).isNull();
            node.turn(1);
            assertThat(node.next()).isEqualTo(new Request.Try(List.of(KEY)));
        }

        @Test
        void tries_again_once_the_holder_has_sent_run() {
            hearBack(OTHER_NODE);
            node.hearRun(OTHER_NODE, KEY, TOKEN);

            assertThat(node.next()).isEqualTo(new Request.Try(List.of(KEY)));
        }

        @Test
        void tries_again_once_the_holder_has_hung_up() {
            node.got();
            node.hear(OTHER_NODE, "run " + KEY.wire() + " 5 10000 " + AnnouncementFormat.wire(GUARD));
            hearBack(OTHER_NODE);

            node.on(new Event.HungUp(GUARD.process()));

            assertThat(node.next()).isEqualTo(new Request.Try(List.of(KEY)));
        }
    }
}

package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.BACKEND;
import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Loss;
import dev.highlander.postgres.LedgerTerm.Outcome;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The begin of a term, step by step: which token came before it, which token it must exceed, and what delays it. */
class BeginRulesTest {
    private static final int HOLDER = 7;
    private static final Lineage HISTORY = new Lineage(7, 3);

    private final HandTurned node = HandTurned.connected();

    @Test
    void the_previous_token_is_that_of_the_last_message_before_the_grant() {
        node.hearClean(HOLDER, KEY, 4);

        long hold = node.startable(1, KEY, 5).hold();

        assertThat(node.protocol.previousToken(hold)).hasValue(4);
    }

    @Test
    void the_previous_token_is_unknown_without_a_message() {
        long hold = node.startable(1, KEY, 5).hold();

        assertThat(node.protocol.previousToken(hold)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CLEAN, 3, 4", "HELD, 3, 4", "LOST, 3,", "CLEAN, 2,"})
    void the_ledger_gives_the_previous_token_unless_later_rows_may_be_missing(
            Outcome end, long timeline, Long previous) {
        HandTurned keeper = HandTurned.keepingLedger(LEASE);
        LedgerRow row = new LedgerRow(4, end, LEASE, new Lineage(HISTORY.system(), timeline));
        keeper.claim(1, KEY);
        keeper.got(KEY);

        keeper.marked(new LedgerView(HISTORY, HISTORY, LEASE, Map.of(KEY, row)));

        assertThat(keeper.protocol.previousToken(keeper.the(Action.Grant.class).hold()))
                .isEqualTo(previous == null ? OptionalLong.empty() : OptionalLong.of(previous));
    }

    @Test
    void the_previous_token_skips_a_term_that_started_no_child() {
        node.hear(HOLDER, "say unused " + KEY.wire() + " 4 3");
        node.hearClean(HOLDER, KEY, 4);

        assertThat(node.protocol.previousToken(node.granted(1, KEY).hold())).hasValue(3);
    }

    @Test
    void the_end_of_a_term_that_only_waited_does_not_stand_for_the_term_before_it() {
        node.hearRun(HOLDER - 1, KEY, 3);
        node.hearRun(HOLDER, KEY, 4);
        node.hear(HOLDER, "say unused " + KEY.wire() + " 4 3");
        node.hearClean(HOLDER, KEY, 4);

        assertThat(node.protocol.endedToken(node.startable(1, KEY, 5).hold())).isEqualTo(4);
    }

    @Test
    void a_settle_proves_the_end_of_no_term() {
        node.hearRun(HOLDER, KEY, 4);

        assertThat(node.protocol.endedToken(node.startable(1, KEY, 5).hold())).isZero();
    }

    @ParameterizedTest
    @CsvSource({"CLEAN, 4", "HELD, 0", "LOST, 0"})
    void only_a_row_that_its_holder_has_closed_proves_an_end(Outcome end, long ended) {
        HandTurned keeper = HandTurned.keepingLedger(LEASE);
        keeper.claim(1, KEY);
        keeper.got(KEY);

        keeper.marked(new LedgerView(HISTORY, HISTORY, LEASE, Map.of(KEY, new LedgerRow(4, end, LEASE, HISTORY))));

        assertThat(keeper.protocol.endedToken(keeper.the(Action.Grant.class).hold()))
                .isEqualTo(ended);
    }

    @Test
    void a_hold_that_has_waited_for_minutes_is_still_given_back_as_unused() {
        node.hearRun(HOLDER, KEY, 4);
        long hold = node.startable(1, KEY, 5).hold();
        node.pass(301 * HandTurned.SECOND);
        assertThat(node.nothingTold()).isTrue();

        node.on(new Event.Release(hold, true));
        node.cleaned();

        assertThat(node.the(Action.Say.class).text()).isEqualTo("unused " + KEY.wire() + " 5 4");
    }

    @Test
    void an_unused_term_does_not_count_even_if_the_term_before_it_is_unknown() {
        node.on(new Event.Release(node.startable(1, KEY, 5).hold(), true));
        node.cleaned();

        assertThat(node.the(Action.Say.class).text()).isEqualTo("unused " + KEY.wire() + " 5 0");
    }

    @Test
    void unused_terms_are_forgotten_with_the_session_because_another_server_may_reuse_their_tokens() {
        node.hear(HOLDER, "say unused " + KEY.wire() + " 4 3");
        node.disconnected(Loss.DISCONNECTED);
        node.connect();
        node.hearClean(HOLDER, KEY, 4);

        assertThat(node.protocol.previousToken(node.granted(1, KEY).hold())).hasValue(4);
    }

    @Test
    void a_term_that_started_no_child_says_so_when_it_is_given_back() {
        node.hearClean(HOLDER, KEY, 4);
        long hold = node.startable(1, KEY, 5).hold();

        node.on(new Event.Release(hold, true));

        node.take(Request.Clean.class);
        assertThat(node.told()).containsExactly(new Action.Say("unused " + KEY.wire() + " 5 4"));
    }

    @Test
    void a_term_that_started_a_child_is_not_called_unused() {
        node.hearClean(HOLDER, KEY, 4);
        long hold = node.startable(1, KEY, 5).hold();

        node.release(hold);

        node.take(Request.Clean.class);
        assertThat(node.told()).isEmpty();
    }

    @Test
    void the_token_to_exceed_is_the_greatest_that_others_announce_for_wanted_keys() {
        node.claim(1, KEY);

        node.hearRun(HOLDER, KEY, 6);
        node.hearRun(HOLDER, KEY, 4);
        node.hearRun(HOLDER, OTHER_KEY, 8);
        node.hearRun(BACKEND, KEY, 9);

        assertThat(node.protocol.tokenToExceed()).hasValue(6);
    }

    @Test
    void a_node_that_waits_for_no_key_has_no_token_to_exceed() {
        node.startable(1, KEY, 5);

        assertThat(node.protocol.tokenToExceed()).isEmpty();
    }

    /** Both keys were given back cleanly, so their terms may begin at once. */
    private void grantBothKeys() {
        node.hearClean(HOLDER, KEY, 6);
        node.hearClean(HOLDER, OTHER_KEY, 4);
        node.claim(1, KEY);
        node.claim(2, OTHER_KEY);
        node.gotAll();
        node.marked();
    }

    @Test
    void terms_that_begin_together_come_after_the_greatest_of_their_earlier_tokens() {
        grantBothKeys();

        assertThat(node.take(Request.IssueTokens.class).after()).isEqualTo(6);
    }

    @Test
    void a_key_that_another_lock_service_holds_begins_a_poll_later_and_delays_no_other_key() {
        grantBothKeys();
        node.take(Request.IssueTokens.class);

        node.answer(new Reply.HeldElsewhere(Set.of(KEY)));

        node.ran(7);
        assertThat(node.protocol.phase(OTHER_KEY)).isEqualTo(Phase.STARTABLE);
        node.turn(Intervals.poll(LEASE) - 1);
        assertThat(node.next()).isNull();
        node.turn(1);
        assertThat(node.take(Request.IssueTokens.class).locks()).containsExactly(KEY);
    }
}

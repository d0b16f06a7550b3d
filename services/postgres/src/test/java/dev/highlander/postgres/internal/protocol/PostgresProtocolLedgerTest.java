package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.postgres.LedgerTerm.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The protocol on a session that keeps a ledger: when it reads, what it makes of it, when it says that it is open. */
class PostgresProtocolLedgerTest {
    private static final Lease CEILING = Lease.of(Duration.ofSeconds(30));
    private static final Lease SHORT = Lease.of(Duration.ofSeconds(2));
    private static final Lineage HERE = new Lineage(7, 3);
    private static final Lineage BEFORE = new Lineage(7, 2);

    private final HandTurned node = HandTurned.keepingLedger(CEILING);

    private static LedgerView says(Outcome end, Lineage written) {
        return new LedgerView(HERE, null, CEILING, Map.of(KEY, new LedgerRow(7, end, SHORT, written)));
    }

    private static LedgerView saysNothing(Lineage open) {
        return new LedgerView(HERE, open, CEILING, Map.of());
    }

    private long settleAfter(LedgerView ledger) {
        node.claim(1, KEY);
        node.got(KEY);
        long granted = node.now;
        node.turn(HandTurned.MILLI);
        node.marked(ledger);
        return node.the(Action.Grant.class).startNotBefore() - granted;
    }

    @Test
    void the_ledger_is_read_of_what_was_granted_after_it_was_granted() {
        node.claim(1, KEY);
        node.claim(2, OTHER_KEY);
        assertThat(node.next()).isInstanceOf(Request.Try.class);
        node.got(KEY);

        assertThat(node.next()).isNull();

        node.marked();
        assertThat(node.take(Request.Read.class).locks()).containsExactly(KEY);
    }

    @Test
    void a_clean_row_of_the_present_history_starts_at_once() {
        assertThat(settleAfter(says(Outcome.CLEAN, HERE))).isEqualTo(HandTurned.MILLI);
        assertThat(node.next()).isInstanceOf(Request.IssueTokens.class);
    }

    @Test
    void a_clean_row_of_an_earlier_timeline_waits_for_the_longest_lease_of_all() {
        assertThat(settleAfter(says(Outcome.CLEAN, BEFORE))).isEqualTo(CEILING.settle());
    }

    @Test
    void a_term_without_an_end_waits_for_its_own_lease() {
        assertThat(settleAfter(says(Outcome.HELD, HERE))).isEqualTo(SHORT.settle());
        node.pass(SHORT.settle() - HandTurned.MILLI - 1);
        assertThat(node.next()).isNull();

        node.turn(1);
        assertThat(node.next()).isInstanceOf(Request.IssueTokens.class);
    }

    @Test
    void no_row_waits_until_the_namespace_is_open() {
        assertThat(settleAfter(saysNothing(null))).isEqualTo(CEILING.settle());
    }

    @Test
    void no_row_in_a_namespace_that_is_open_starts_at_once() {
        assertThat(settleAfter(saysNothing(HERE))).isEqualTo(HandTurned.MILLI);
    }

    @Test
    void what_was_heard_is_evidence_so_the_ledger_is_not_read() {
        node.hearRun(7, KEY, 5);
        node.hearClean(7, KEY, 5);
        Action.Grant granted = node.granted(1, KEY);

        assertThat(granted.startNotBefore()).isEqualTo(node.now);
        assertThat(node.next()).isInstanceOf(Request.IssueTokens.class);
    }

    @Test
    void what_is_given_up_before_the_ledger_is_read_only_unlocks() {
        node.claim(1, KEY);
        node.got(KEY);
        node.marked();
        node.withdraw(1);

        node.unlocked();
        assertThat(node.nothingTold()).isTrue();
    }

    @Test
    void what_was_heard_of_another_lease_is_no_reason_to_distrust() {
        node.hear(7, "run " + KEY.wire() + " 5 2000");

        assertThat(node.nothingTold()).isTrue();
        assertThat(settleAfter(says(Outcome.HELD, HERE))).isEqualTo(SHORT.settle());
    }

    @Test
    void without_a_ledger_it_is() {
        HandTurned without = HandTurned.connected();
        without.hear(7, "run " + KEY.wire() + " 5 2000");

        assertThat(without.the(Action.Distrust.class).why().code()).isEqualTo("LEASE_DIFFERS");
    }

    @Test
    void what_an_earlier_session_read_is_worth_nothing() {
        node.claim(1, KEY);
        node.got(KEY);
        node.marked();
        node.take(Request.Read.class);
        node.loseAnswer();
        node.disconnected(Loss.DISCONNECTED);
        node.connectKeepingLedger(CEILING);
        node.got(KEY);
        assertThat(node.nothingTold()).isTrue();

        node.marked(says(Outcome.HELD, HERE));
        assertThat(node.the(Action.Grant.class).startNotBefore()).isEqualTo(node.now + SHORT.settle());
    }

    @Test
    void an_answer_that_is_not_from_the_ledger_is_none() {
        node.claim(1, KEY);
        node.got(KEY);
        node.marked();
        node.take(Request.Read.class);

        assertThatIllegalArgumentException().isThrownBy(() -> node.answer(new Reply.Checked(true)));
    }

    @Test
    void a_server_in_recovery_is_distrusted() {
        node.claim(1, KEY);
        node.got(KEY);
        node.marked();
        node.take(Request.Read.class);
        node.answer(new Reply.Checked(false));

        assertThat(node.the(Action.Distrust.class).why().code()).isEqualTo("IN_RECOVERY");
    }

    @Test
    void only_so_many_locks_are_read_of_at_a_time() {
        LongStream.range(0, 2 * PostgresProtocol.BATCH + 1).forEach(number -> node.claim(number, LockId.of(number)));
        for (int size : new int[] {PostgresProtocol.BATCH, PostgresProtocol.BATCH, 1}) {
            node.gotAll();
            node.marked();
            assertThat(node.take(Request.Read.class).locks()).hasSize(size);
            node.answer(new Reply.Read(says(Outcome.HELD, HERE)));
        }
    }

    @Test
    void the_namespace_is_opened_once_a_session_has_lasted_for_a_settle_of_the_longest_lease() {
        long connected = node.now;
        node.pass(CEILING.settle() - 1);
        assertThat(node.next()).isNull();
        assertThat(node.protocol.wakeAt()).isLessThanOrEqualTo(connected + CEILING.settle());

        node.turn(1);
        node.take(Request.Open.class);
        node.answer(new Reply.Checked(true));
        node.pass(3 * CEILING.settle());
        assertThat(node.next()).as("once a session").isNull();
    }

    @Test
    void each_session_counts_from_its_own_beginning() {
        node.pass(CEILING.settle() - 1);
        node.disconnected(Loss.DISCONNECTED);
        node.connectKeepingLedger(CEILING);
        node.pass(CEILING.settle() - 1);
        assertThat(node.next()).isNull();

        node.turn(1);
        node.take(Request.Open.class);
    }

    @Test
    void a_session_without_a_ledger_opens_nothing() {
        node.disconnected(Loss.DISCONNECTED);
        node.connect();
        node.pass(3 * CEILING.settle());

        assertThat(node.next()).isNull();
    }

    @Test
    void only_the_word_clean_in_a_row_is_a_clean_end() {
        assertThat(LedgerRow.outcomeOf("clean")).isEqualTo(Outcome.CLEAN);
        assertThat(LedgerRow.outcomeOf("lost")).isEqualTo(Outcome.LOST);
        assertThat(LedgerRow.outcomeOf(null)).isEqualTo(Outcome.HELD);
    }
}

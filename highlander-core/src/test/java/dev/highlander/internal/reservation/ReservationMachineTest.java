package dev.highlander.internal.reservation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.reservation.ReservationAction.DoubtStore;
import dev.highlander.internal.reservation.ReservationAction.EndTerm;
import dev.highlander.internal.reservation.ReservationAction.ListUnmarkedNodes;
import dev.highlander.internal.reservation.ReservationAction.Lose;
import dev.highlander.internal.reservation.ReservationAction.Outlasted;
import dev.highlander.internal.reservation.ReservationAction.Read;
import dev.highlander.internal.reservation.ReservationAction.Write;
import dev.highlander.internal.reservation.ReservationMachine.Reserving;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The holder's rules, step by step. Times are in seconds: a run asks at 100 for a reservation of 40, its lock lasts until 110, and a stop
 * needs 4.
 */
class ReservationMachineTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Key KEY = Key.parse("report");
    private static final long TOKEN = 7;

    private final ReservationMachine machine =
            new ReservationMachine(new Reserving(KEY, TOKEN, "a", "", "a", "", Lease.DEFAULT), "");
    private long lockEnd = 110;

    @Test
    void a_reservation_counts_only_after_a_look_and_a_confirmed_write() {
        assertThat(ask()).containsExactly(new Write("", own(40, true, 1)));
        assertThat(machine.mayBegin()).isFalse();
        assertThat(machine.isFreed()).isFalse();
        assertDeadBy(110);

        machine.written();
        assertThat(machine.mayBegin()).isTrue();
        assertThat(machine.status().kind()).isEqualTo(Kind.RESERVED);
        assertDeadBy(150);
        lockEnd = 112;
        assertDeadBy(152);
    }

    @Test
    void an_answer_after_the_stop_has_begun_extends_nothing() {
        ask();
        assertThat(at(106)).containsExactly(new Lose(Loss.EXPIRED));
        machine.written();

        assertDeadBy(110);
        assertThat(step()).containsExactly(new Write(own(40, true, 1).text(), own(0, false, 2)));
    }

    @Test
    void a_run_begins_unreserved_if_the_write_is_refused() {
        ask();
        machine.found("");

        assertThat(machine.mayBegin()).isTrue();
        assertThat(machine.status()).isEqualTo(new ReservationStatus(Kind.FAILED, ReservationMachine.REFUSED));
        assertThat(machine.wakeAt()).isEqualTo(100 * SECOND + SECOND / 2);
        machine.lockLost(Loss.DISCONNECTED);
        assertThat(step()).containsExactly(new Lose(Loss.DISCONNECTED));
        assertDeadBy(110);
    }

    @Test
    void a_failed_look_and_an_unmarked_node_permit_no_reservation() {
        machine.onRunsChanged(true, 40 * SECOND);
        at(100);
        machine.lookFailed("down");
        assertThat(step()).isEmpty();
        assertThat(machine.mayBegin()).isTrue();

        assertThat(at(102)).containsExactly(new ListUnmarkedNodes());
        machine.looked(List.of("old"));
        assertThat(step()).isEmpty();
        assertThat(machine.status()).isEqualTo(new ReservationStatus(Kind.PREVENTED, "old"));
    }

    @Test
    void later_looks_fall_on_the_same_moments_whenever_the_run_began() {
        machine.onRunsChanged(true, 40 * SECOND);
        assertThat(at(101)).containsExactly(new ListUnmarkedNodes());
        machine.looked(List.of());
        step();
        machine.written();

        assertThat(at(102)).containsExactly(new ListUnmarkedNodes());
        machine.looked(List.of());
        assertThat(machine.wakeAt()).isEqualTo(104 * SECOND);
    }

    @Test
    void another_look_counts_only_since_the_latest_common_moment_and_reconnect_and_only_with_the_lock() {
        at(101);
        assertThat(machine.acceptsLook(100 * SECOND - 1)).isFalse();
        assertThat(machine.acceptsLook(100 * SECOND)).isTrue();

        machine.reconnected();
        assertThat(machine.acceptsLook(101 * SECOND)).isFalse();
        assertThat(machine.acceptsLook(101 * SECOND + 1)).isTrue();

        machine.lockLost(Loss.DISCONNECTED);
        assertThat(machine.acceptsLook(101 * SECOND + 1)).isFalse();
    }

    @Test
    void an_unreserved_hold_keeps_the_deadline_of_its_lock() {
        at(100);
        machine.lockLost(Loss.REVOKED);

        assertThat(step()).containsExactly(new Lose(Loss.REVOKED));
        assertDeadBy(110);
    }

    @Test
    void another_run_raises_the_reservation_but_never_lowers_it() {
        reserve();
        machine.onRunsChanged(true, 60 * SECOND);
        assertThat(step())
                .containsExactly(
                        new ListUnmarkedNodes(), new Write(own(40, true, 1).text(), own(60, true, 2)));
        assertDeadBy(150);
        machine.written();

        machine.onRunsChanged(true, 20 * SECOND);
        machine.reconnected();
        assertThat(step()).containsExactly(new Write(own(60, true, 2).text(), own(60, true, 3)));
        assertDeadBy(170);
    }

    @ParameterizedTest
    @CsvSource({"DISCONNECTED,150", "EXPIRED,150", "REVOKED,141"})
    void without_its_lock_and_without_answers_a_run_stops_in_time(Loss why, long deadline) {
        reserve();
        at(101);
        machine.lockLost(why);
        assertThat(step())
                .containsExactly(
                        new ListUnmarkedNodes(), new Write(own(40, true, 1).text(), own(40, false, 2)));
        lockEnd = 200;

        assertThat(at(deadline - 5)).isEmpty();
        assertThat(machine.wakeAt()).isEqualTo((deadline - 4) * SECOND);
        assertThat(at(deadline - 4)).containsExactly(new Lose(Loss.EXPIRED));
        assertDeadBy(deadline);
    }

    @Test
    void a_holder_wakes_when_its_lock_expires_and_stops_if_it_has_slept_through_the_reservation() {
        reserve();
        assertThat(at(102)).containsExactly(new ListUnmarkedNodes());
        assertThat(machine.wakeAt()).isEqualTo(106 * SECOND);

        assertThat(at(149)).containsExactly(new Lose(Loss.EXPIRED));
        assertDeadBy(150);
    }

    @Test
    void a_renewal_counts_from_its_sending_and_a_leap_counts_against_it() {
        renewWithoutLockAt120();
        assertThat(machine.renewsWithoutLock()).isFalse();
        at(121);
        machine.written();

        assertDeadBy(160);
        assertThat(machine.deadline().of(0, 5 * SECOND)).isEqualTo(155 * SECOND);
        assertThat(machine.renewsWithoutLock()).isTrue();
        assertThat(machine.wakeAt()).isEqualTo(122 * SECOND);
        assertThat(at(124)).containsExactly(new Write(own(40, false, 2).text(), own(40, false, 3)));
        assertThat(machine.renewsWithoutLock()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"7,0", "8,0", "8,40"})
    void a_run_without_its_lock_stops_if_its_key_was_freed_or_has_a_later_term(long token, long length) {
        renewWithoutLockAt120();
        machine.found(foreign(token, length));

        assertThat(step()).containsExactly(new Lose(Loss.REVOKED));
        assertDeadBy(124);
    }

    @Test
    void a_run_renews_a_reservation_that_its_successor_has_put_back() {
        renewWithoutLockAt120();
        machine.found(foreign(TOKEN, 40));

        assertThat(step()).containsExactly(new Write(foreign(TOKEN, 40), own(40, false, 6)));
        assertDeadBy(150);
    }

    @Test
    void a_holder_reads_its_record_once_a_lease_and_restores_a_lost_one() {
        reserve();
        lockEnd = 200;
        assertThat(at(109)).containsExactly(new ListUnmarkedNodes());
        assertThat(at(110)).containsExactly(new Read());
        machine.found(own(40, true, 1).text());
        assertThat(at(120)).containsExactly(new Read());
        machine.found("");

        assertThat(step()).containsExactly(new DoubtStore(), new Write("", own(40, true, 2)));
    }

    @Test
    void the_longer_deadline_ends_before_the_key_is_freed_and_the_next_run_looks_again() {
        reserve();
        machine.onRunsChanged(false, 0);
        assertFreesWithItsLock();

        machine.onRunsChanged(true, 40 * SECOND);
        assertThat(step()).containsExactly(new ListUnmarkedNodes());
    }

    @Test
    void a_shutdown_frees_the_key_while_the_run_goes_on() {
        reserve();
        machine.shutsDown();
        assertFreesWithItsLock();
    }

    @Test
    void an_unmarked_node_makes_a_run_rely_on_its_lock_alone() {
        reserve();
        at(102);
        machine.looked(List.of("old"));
        assertFreesWithItsLock();
    }

    @Test
    void an_unmarked_node_stops_a_run_without_its_lock() {
        renewWithoutLockAt120();
        machine.looked(List.of("old"));

        assertThat(step()).containsExactly(new Lose(Loss.REVOKED));
        assertDeadBy(124);
    }

    @Test
    void without_its_lock_a_term_ends_before_it_frees_the_key() {
        renewWithoutLockAt120();
        machine.written();
        machine.onRunsChanged(false, 0);
        assertThat(step()).containsExactly(new EndTerm());
        assertThat(at(121)).isEmpty();

        machine.ended();
        assertDeadBy(121);
        assertThat(step()).containsExactly(new Write(own(40, false, 2).text(), own(0, false, 3)));
    }

    @Test
    void each_outage_that_only_the_reservation_has_outlasted_is_reported() {
        renewWithoutLockAt120();
        machine.reconnected();
        assertThat(at(121)).containsExactly(new Outlasted(SECOND));

        at(126);
        machine.reconnected();
        assertThat(step()).containsExactly(new Outlasted(0));
    }

    @Test
    void a_run_without_its_lock_looks_for_unmarked_nodes_during_a_shutdown_too() {
        renewWithoutLockAt120();
        machine.looked(List.of());
        machine.shutsDown();

        assertThat(at(122)).containsExactly(new ListUnmarkedNodes());
    }

    @Test
    void a_term_that_is_over_frees_its_revived_reservation_but_no_other_text() {
        reconnectAfterTheEnd();
        machine.failed("down");
        assertThat(at(121)).containsExactly(new Read());

        machine.found(own(40, true, 1).text());
        assertThat(step()).containsExactly(new Write(own(40, true, 1).text(), own(0, false, 3)));

        machine.found(foreign(TOKEN - 1, 40));
        assertThat(step()).isEmpty();
        assertThat(machine.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_reservation_with_the_same_name_and_token_is_not_freed_again() {
        reconnectAfterTheEnd();

        machine.found(foreign(TOKEN, 40));

        assertThat(step()).isEmpty();
    }

    private void reconnectAfterTheEnd() {
        reserve();
        machine.onRunsChanged(false, 0);
        assertFreesWithItsLock();
        machine.ended();
        machine.reconnected();
        assertThat(at(120)).containsExactly(new Read());
    }

    private List<ReservationAction> ask() {
        machine.onRunsChanged(true, 40 * SECOND);
        assertThat(at(100)).containsExactly(new ListUnmarkedNodes());
        machine.looked(List.of());
        return step();
    }

    private void reserve() {
        ask();
        machine.written();
        assertThat(step()).isEmpty();
    }

    /** Leaves a look and the renewal unanswered. */
    private void renewWithoutLockAt120() {
        reserve();
        assertThat(at(120))
                .containsExactly(
                        new ListUnmarkedNodes(), new Write(own(40, true, 1).text(), own(40, false, 2)));
    }

    private void assertFreesWithItsLock() {
        assertThat(step()).containsExactly(new Write(own(40, true, 1).text(), own(0, true, 2)));
        assertDeadBy(110);
        machine.written();
        assertThat(machine.isFreed()).isTrue();
    }

    private void assertDeadBy(long seconds) {
        assertThat(machine.deadline().of(lockEnd * SECOND, 0)).isEqualTo(seconds * SECOND);
    }

    private static Reservation own(long length, boolean hasLock, long version) {
        return new Reservation(KEY, TOKEN, "a", Duration.ofSeconds(length), "", hasLock, 0, version, "a." + version);
    }

    private static String foreign(long token, long length) {
        return new Reservation(KEY, token, "a", Duration.ofSeconds(length), "", true, 0, 5, "b.1").text();
    }

    private List<ReservationAction> at(long seconds) {
        machine.advance(seconds * SECOND, lockEnd * SECOND);
        return step();
    }

    private List<ReservationAction> step() {
        return machine.step(0);
    }
}

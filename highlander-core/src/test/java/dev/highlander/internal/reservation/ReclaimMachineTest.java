package dev.highlander.internal.reservation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.reservation.ReservationAction.ListSessions;
import dev.highlander.internal.reservation.ReservationAction.Probe;
import dev.highlander.internal.reservation.ReservationAction.Read;
import dev.highlander.internal.reservation.ReservationAction.ReportFreed;
import dev.highlander.internal.reservation.ReservationAction.ReportKept;
import dev.highlander.internal.reservation.ReservationAction.Write;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules 13 to 15, step by step. Term 7 has died after the fifth version of its reservation, and the lease is 10 s. */
class ReclaimMachineTest {
    private static final Key KEY = Key.of("report");
    private static final String PORT = "40000.here";
    private static final Reservation DEAD = record(7, 5, PORT);
    private static final Reservation FREED = DEAD.freed("r.1");

    private final ReclaimMachine machine = new ReclaimMachine(KEY, "r", Lease.DEFAULT);

    @BeforeEach
    void readAtOnce() {
        assertThat(at(0, () -> {})).containsExactly(new Read());
    }

    @Test
    void a_reclaim_binds_after_the_read_waits_one_lease_and_frees_exactly_that_text() {
        assertThat(at(1, () -> machine.found(DEAD.text()))).containsExactly(new Probe(PORT));
        assertThat(at(2, () -> machine.probed(true))).containsExactly(new ListSessions());
        assertThat(list(2)).isEmpty();
        assertThat(at(11, () -> {})).isEmpty();
        assertThat(at(12, () -> {})).containsExactly(new Write(DEAD.text(), FREED));
        assertThat(at(12, machine::written)).containsExactly(new ReportFreed("a"));
        assertThat(machine.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_session_that_was_idle_once_does_not_delay_the_key() {
        prove(0, DEAD, "1", "2");
        assertThat(at(1, () -> {})).containsExactly(new ListSessions());
        list(1, "2", "3");
        assertThat(at(2, () -> {})).containsExactly(new ListSessions());
        list(2, "1", "3");

        assertThat(at(10, () -> {})).containsExactly(new Write(DEAD.text(), FREED));
    }

    @Test
    void a_failed_list_keeps_the_key_and_the_lists_end_with_the_reservation() {
        at(0, () -> machine.found(DEAD.text()));
        at(0, () -> machine.probed(true));

        assertThat(at(10, () -> machine.listFailed("hidden")))
                .containsExactly(new ReportKept("a", "hidden"), new Read());
        assertThat(at(10, () -> machine.found(DEAD.freed("waiter.1").text()))).isEmpty();
        assertThat(machine.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    static Stream<String> textsWithoutProof() {
        return Stream.of("", "damaged", FREED.text(), record(7, 5, "").text());
    }

    @ParameterizedTest
    @MethodSource("textsWithoutProof")
    void without_a_proof_the_first_read_is_the_last_even_after_a_reconnect(String text) {
        assertThat(at(1, machine::reconnected)).isEmpty();
        assertThat(at(1, () -> machine.found(text))).isEmpty();
        assertThat(at(60, machine::reconnected)).isEmpty();
        assertThat(machine.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_holder_that_lives_at_the_first_read_is_not_looked_at_again() {
        at(0, () -> machine.found(DEAD.text()));

        assertThat(at(0, () -> machine.probed(false))).isEmpty();
        assertThat(at(60, machine::reconnected)).isEmpty();
    }

    @Test
    void the_first_read_is_repeated_until_it_succeeds() {
        assertThat(at(0, () -> machine.failed("down"))).isEmpty();
        assertThat(at(1, () -> {})).containsExactly(new Read());
        assertThat(at(1, () -> machine.found(DEAD.text()))).containsExactly(new Probe(PORT));
    }

    @Test
    void a_reconnect_begins_the_lease_anew() {
        prove(0, DEAD);
        assertThat(at(9, machine::reconnected)).containsExactly(new Read());
        prove(9, DEAD);

        assertThat(at(18, () -> {})).isEmpty();
        assertThat(at(19, () -> {})).containsExactly(new Write(DEAD.text(), FREED));
    }

    @Test
    void a_write_that_has_failed_but_was_stored_is_reported() {
        sendFree();
        at(10, () -> machine.failed("timed out"));

        assertThat(at(11, () -> {})).containsExactly(new Read());
        assertThat(at(11, () -> machine.found(FREED.text()))).containsExactly(new ReportFreed("a"));
    }

    static Stream<Reservation> revived() {
        return Stream.of(DEAD, record(7, 3, PORT), DEAD.repeated("waiter.1"));
    }

    @ParameterizedTest
    @MethodSource("revived")
    void a_revived_reservation_is_freed_again_by_a_later_version_than_any_waiter_has_seen(Reservation revived) {
        freeAndReconnect();
        prove(60, revived);

        assertThat(at(70, () -> {})).containsExactly(new Write(revived.text(), DEAD.freed("r.2")));
    }

    @Test
    void each_look_binds_anew_because_ports_are_reused() {
        freeAndReconnect();
        at(60, () -> machine.found(DEAD.text()));
        at(60, () -> machine.probed(false));

        assertThat(machine.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    static Stream<Reservation> others() {
        return Stream.of(record(7, 6, PORT), record(8, 1, PORT), record(7, 5, "40001.here"));
    }

    @ParameterizedTest
    @MethodSource("others")
    void the_proof_covers_neither_a_renewal_nor_another_term_or_process(Reservation other) {
        sendFree();

        assertThat(at(10, () -> machine.found(other.text()))).isEmpty();
        assertThat(at(60, machine::reconnected)).containsExactly(new Read());
        assertThat(at(60, () -> machine.found(other.text()))).isEmpty();
        assertThat(machine.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    private void freeAndReconnect() {
        sendFree();
        at(10, machine::written);
        assertThat(at(60, machine::reconnected)).containsExactly(new Read());
    }

    private void sendFree() {
        prove(0, DEAD);
        assertThat(at(10, () -> {})).containsExactly(new Write(DEAD.text(), FREED));
    }

    private void prove(int second, Reservation record, String... busy) {
        assertThat(at(second, () -> machine.found(record.text()))).containsExactly(new Probe(PORT));
        if (at(second, () -> machine.probed(true)).contains(new ListSessions())) {
            assertThat(list(second, busy)).isEmpty();
        }
    }

    private List<ReservationAction> list(int second, String... busy) {
        return at(second, () -> machine.listed(Stream.of(busy).collect(Collectors.toMap(id -> id, id -> "#" + id))));
    }

    private List<ReservationAction> at(int second, Runnable event) {
        machine.advance(Duration.ofSeconds(second).toNanos());
        event.run();
        return machine.step();
    }

    private static Reservation record(long token, long version, String fingerprint) {
        return new Reservation(KEY, token, "a", Reservation.USUAL, "", true, 0, version, "a." + version, fingerprint);
    }
}

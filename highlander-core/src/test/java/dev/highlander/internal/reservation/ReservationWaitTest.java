package dev.highlander.internal.reservation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.reservation.ReservationAction.Read;
import dev.highlander.internal.reservation.ReservationAction.Start;
import dev.highlander.internal.reservation.ReservationAction.Write;
import dev.highlander.internal.reservation.ReservationMachine.Reserving;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules 5 and 6, step by step. Times are in seconds. The reservation lasts for 40, so a successor waits for 50. */
class ReservationWaitTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Key KEY = Key.parse("report");
    private static final Reservation RESERVED = reserved(7, 2);

    private long endedToken = -1;
    private final Reserving term = new Reserving(KEY, 9, "b", "crontab.5", "b", "2.b", Lease.DEFAULT);
    private final ReservationWait wait = new ReservationWait(
            term,
            token -> token == endedToken,
            new TallyMachine(term, OptionalLong.empty(), TallyMachine.Memory.NONE, 0));

    @Test
    void a_key_without_a_record_starts_only_after_a_read_has_succeeded() {
        assertThat(at(100)).containsExactly(new Read());
        assertThat(at(200)).isEmpty();
        assertThat(wait.wakeAt()).isEqualTo(Long.MAX_VALUE);

        wait.failed("down");
        assertThat(step()).isEmpty();
        assertThat(wait.status()).isEqualTo(new ReservationStatus(Kind.UNKNOWN, "down"));
        assertThat(wait.wakeAt()).isEqualTo(201 * SECOND);

        assertThat(read(201, "")).containsExactly(new Start(""));
        assertThat(wait.status()).isEqualTo(ReservationStatus.NONE);
    }

    @Test
    void a_successor_starts_when_the_holder_frees_the_key() {
        assertThat(read(100, RESERVED.text())).isEmpty();
        assertThat(wait.status()).isEqualTo(new ReservationStatus(Kind.WAITS, "a"));

        String free = RESERVED.freed("a.3").text();
        assertThat(read(101, free)).containsExactly(new Start(free));
    }

    @Test
    void a_successor_starts_after_it_has_replaced_a_text_that_stood_for_the_whole_wait() {
        read(100, RESERVED.text());
        assertThat(read(149, RESERVED.text())).isEmpty();
        assertThat(at(150)).containsExactly(new Write(RESERVED.text(), RESERVED.freed("b.1")));
        assertThat(at(151)).isEmpty();

        wait.written();
        assertThat(step()).containsExactly(new Start(RESERVED.freed("b.1").text()));
    }

    @Test
    void a_renewal_that_precedes_the_replacement_begins_a_new_wait() {
        read(100, RESERVED.text());
        at(150);
        wait.found(reserved(7, 3).text());

        assertThat(step()).isEmpty();
        assertThat(wait.endsAt()).isEqualTo(200 * SECOND);
    }

    @Test
    void a_refused_replacement_is_reported_and_repeated_after_a_read() {
        read(100, RESERVED.text());
        at(150);
        wait.found(RESERVED.text());
        assertThat(step()).isEmpty();

        assertThat(read(151, RESERVED.text())).containsExactly(new Write(RESERVED.text(), RESERVED.freed("b.2")));
        assertThat(wait.status()).isEqualTo(new ReservationStatus(Kind.UNKNOWN, ReservationMachine.REFUSED));
    }

    @Test
    void a_record_that_vanishes_or_reverts_is_put_back_and_begins_a_new_wait() {
        read(100, RESERVED.text());
        int writes = 0;
        for (String older : List.of(
                "", reserved(6, 9).freed("z").text(), reserved(7, 0).freed("z").text())) {
            writes++;
            assertThat(read(100 + writes, older)).containsExactly(new Write(older, RESERVED.repeated("b." + writes)));
            wait.written();
            assertThat(step()).isEmpty();
            assertThat(wait.endsAt()).isEqualTo((150 + writes) * SECOND);
        }
    }

    @Test
    void a_record_that_can_not_be_put_back_has_to_be_missing_for_a_whole_wait() {
        read(100, RESERVED.text());
        read(110, "");
        wait.failed("no table");
        assertThat(read(159, "")).singleElement().isInstanceOf(Write.class);
        wait.failed("no table");

        assertThat(read(160, "")).containsExactly(new Start(""));
    }

    @Test
    void a_damaged_record_counts_as_a_reservation_of_three_minutes() {
        assertThat(read(100, "nonsense")).isEmpty();
        assertThat(wait.endsAt()).isEqualTo(325 * SECOND);
    }

    @Test
    void proof_of_the_end_of_the_term_ends_the_wait() {
        read(100, RESERVED.text());
        endedToken = RESERVED.token();

        assertThat(step()).containsExactly(new Write(RESERVED.text(), RESERVED.freed("b.1")));
    }

    @Test
    void proof_of_the_end_of_a_term_in_between_does_not_end_the_wait() {
        endedToken = 8;

        assertThat(read(100, RESERVED.text())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"crontab.4, true", "crontab.5, false", "crontab2.4, false", "'', false"})
    void a_run_has_ended_with_an_earlier_term_of_the_shared_key(String within, boolean hasEnded) {
        assertThat(wait.hasEnded(new Reservation(KEY, 7, "a", Reservation.USUAL, within, true, 0, 1, "a.1")))
                .isEqualTo(hasEnded);
    }

    @Test
    void each_key_and_each_term_has_a_name_of_its_own() {
        assertThat(Reservation.idOf(KEY)).isNotEqualTo(Reservation.idOf(Key.parse("backup")));
        assertThat(Reservation.termOf("id", 7)).isEqualTo("id.7");
    }

    private static Reservation reserved(long token, long version) {
        return new Reservation(KEY, token, "a", Duration.ofSeconds(40), "", true, 0, version, "a." + version);
    }

    private List<ReservationAction> at(long seconds) {
        wait.advance(seconds * SECOND, Long.MAX_VALUE);
        return step();
    }

    private List<ReservationAction> read(long seconds, String text) {
        assertThat(at(seconds)).containsExactly(new Read());
        wait.found(text);
        return step();
    }

    /** The stored tally can't be used here, which must change nothing. {@link TallyMachineTest} has it. */
    private List<ReservationAction> step() {
        wait.tally.failed("down");
        return wait.step();
    }
}

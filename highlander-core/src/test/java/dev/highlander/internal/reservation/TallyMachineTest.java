package dev.highlander.internal.reservation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.reservation.ReservationAction.ReadTally;
import dev.highlander.internal.reservation.ReservationAction.WriteTally;
import dev.highlander.internal.reservation.ReservationMachine.Reserving;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.internal.reservation.TallyMachine.Memory;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules 10 and 11, step by step. Term 5 has reserved the key, and term 9 follows term 8. The whole wait lasts for 50 seconds. */
class TallyMachineTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Reserving TERM = new Reserving(Key.of("report"), 9, "b", "", "b", "", Lease.DEFAULT);
    private static final String RESERVED = "reservation report 5 a 40000 - true 0 1 a.1";
    private static final String RENEWED = "reservation report 5 a 40000 - true 0 2 a.2";

    private ReservationWait wait = waitWith(Memory.NONE, 0);
    private long lockEnd = 1000;

    @ParameterizedTest
    @CsvSource({RESERVED + ", 120", RENEWED + ", 150"})
    void a_stored_tally_counts_only_for_its_exact_text(String text, long end) {
        assertThat(read(100, text)).containsExactly(new ReadTally());
        assertThat(wait.status().kind()).isEqualTo(Kind.NONE);

        wait.tally.found(tally(30, 8, 8, 5).text());

        assertThat(wait.endsAt()).isEqualTo(end * SECOND);
        assertThat(wait.status().kind()).isEqualTo(Kind.WAITS);
    }

    @ParameterizedTest
    @CsvSource({"0, 110", "95, 125"})
    void the_time_between_two_holds_counts_since_the_reconnect_and_is_not_added_to_that_of_another_waiter(
            long connectedAt, long end) {
        wait = waitWith(new Memory(tally(20, 7, 7, 5), 80 * SECOND), connectedAt);
        read(100, RESERVED);

        wait.tally.found(tally(22, 7, 8, 5).text());

        assertThat(wait.endsAt()).isEqualTo(end * SECOND);
    }

    @ParameterizedTest
    @CsvSource({RESERVED + ", 100", "reservation report 10 c 40000 - true 0 1 c.1, 1000", "damaged, 1000"})
    void a_late_answer_or_a_later_term_or_a_damaged_text_leaves_no_tally(String text, long deadline) {
        lockEnd = deadline;

        assertThat(read(100, text)).isEmpty();
        assertThat(wait.tally.memory().tally().hash()).isEmpty();
    }

    @Test
    void the_tally_is_stored_at_once_and_then_once_a_lease_and_is_removed_at_the_end() {
        String first = tally(0, 9, 9, 8).text();
        String second = tally(10, 9, 9, 8).text();
        read(100, RESERVED);
        wait.tally.found("damaged");
        assertThat(wait.step()).containsExactly(new WriteTally("damaged", first));
        wait.tally.written();

        assertThat(read(109, RESERVED)).isEmpty();
        assertThat(read(110, RESERVED)).containsExactly(new WriteTally(first, second));
        wait.tally.written();
        assertThat(read(120, RENEWED)).isEmpty();

        assertThat(read(121, RENEWED.replace("40000", "0"))).startsWith(new WriteTally(second, ""));
    }

    @Test
    void a_node_that_has_seen_another_text_of_this_reservation_trusts_no_stored_tally() {
        wait = waitWith(
                new Memory(new WaitTally(SharedRecord.nameOf(RENEWED), Duration.ZERO, 8, 8, 5), 80 * SECOND), 0);
        read(100, RESERVED);
        wait = waitWith(wait.tally.memory(), 0); // this hold is lost too, before it has replaced the stored tally
        read(100, RESERVED);

        wait.tally.found(tally(45, 8, 8, 5).text());

        assertThat(wait.endsAt()).isEqualTo(150 * SECOND);
    }

    @Test
    void a_refused_write_is_repeated_only_after_a_lease() {
        read(100, RESERVED);
        wait.tally.found("");
        wait.step();

        wait.tally.found("");

        assertThat(read(109, RESERVED)).isEmpty();
        assertThat(read(110, RESERVED)).singleElement().isInstanceOf(WriteTally.class);
    }

    /** The last three rows have a gap, a waiter that has started and reserved, and tokens that have fallen. */
    @ParameterizedTest
    @CsvSource({"8, 8, 7", "6, 8, 5", "6, 7, 8", "5, 8, 8", "6, 9, 8"})
    void the_previous_token_skips_only_terms_that_have_certainly_just_waited(long first, long last, long previous) {
        read(100, RENEWED);

        wait.tally.found(tally(0, first, last, first - 1).text());

        assertThat(wait.tally.previousToken()).hasValue(previous);
    }

    private static WaitTally tally(long seconds, long first, long last, long previous) {
        return new WaitTally(SharedRecord.nameOf(RESERVED), Duration.ofSeconds(seconds), first, last, previous);
    }

    private static ReservationWait waitWith(Memory memory, long connectedAt) {
        return new ReservationWait(
                TERM, token -> false, new TallyMachine(TERM, OptionalLong.of(8), memory, connectedAt * SECOND));
    }

    private List<ReservationAction> read(long seconds, String text) {
        wait.advance(seconds * SECOND, lockEnd * SECOND);
        List<ReservationAction> due = new ArrayList<>(wait.step());
        assertThat(due.remove(0)).isEqualTo(new ReservationAction.Read());
        wait.found(text);
        due.addAll(wait.step());
        return due;
    }
}

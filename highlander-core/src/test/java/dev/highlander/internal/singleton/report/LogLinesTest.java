package dev.highlander.internal.singleton.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.reservation.ReservationStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LogLinesTest {
    /** A key is reserved before its tick is recorded, and in an outage that tick may never begin. */
    @Test
    void a_failed_reservation_does_not_claim_that_a_run_is_in_progress() {
        ReservationStatus failed = new ReservationStatus(ReservationStatus.Kind.FAILED, "Not connected.");

        assertThat(LogLines.reservation("a", failed, Duration.ZERO, false)
                        .orElseThrow()
                        .text())
                .contains("if a run")
                .endsWith("Not connected.");
    }

    @Test
    void a_start_without_a_settle_does_not_promise_too_much_if_a_run_may_have_reserved_the_key() {
        assertThat(LogLines.settling(Duration.ZERO, true)).contains("run");
        assertThat(LogLines.settling(Duration.ZERO, false)).doesNotContain("run");
    }
}

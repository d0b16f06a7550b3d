package dev.highlander.internal.singleton.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Reason;
import dev.highlander.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostWaitsTest {
    private static final Duration WAIT = Duration.ofSeconds(3);

    private final LostWaits waits = new LostWaits();
    private Instant now = Instant.EPOCH;

    @Test
    void the_second_lost_wait_is_a_repetition_however_long_the_process_was_frozen_in_it() {
        assertThat(waitUntil(Reason.DISCONNECTED, WAIT)).isFalse();
        assertThat(waitUntil(Reason.EXPIRED, Duration.ofHours(9))).isTrue();
    }

    @Test
    void a_start_ends_the_row_and_a_loss_after_it_begins_none() {
        waitUntil(Reason.DISCONNECTED, WAIT);
        change(State.STANDBY, State.SETTLING, Reason.GRANTED, Duration.ZERO);
        change(State.SETTLING, State.STARTING, Reason.SETTLED, WAIT);
        change(State.STARTING, State.STANDBY, Reason.DISCONNECTED, WAIT);

        assertThat(waitUntil(Reason.DISCONNECTED, WAIT)).isFalse();
    }

    @Test
    void a_wait_that_leaves_the_key_to_another_node_ends_the_row() {
        for (Reason reason : List.of(Reason.CONFLICT, Reason.STEPPED_DOWN)) {
            assertThat(waitUntil(Reason.DISCONNECTED, WAIT)).isFalse();
            assertThat(waitUntil(reason, WAIT)).isFalse();
        }
    }

    @Test
    void the_grant_of_a_server_that_is_shutting_down_does_not_count() {
        waitUntil(Reason.DISCONNECTED, Duration.ofMillis(20));

        assertThat(waitUntil(Reason.DISCONNECTED, WAIT)).isFalse();
        assertThat(waitUntil(Reason.DISCONNECTED, Duration.ofMillis(20))).isFalse();
    }

    @Test
    void two_outages_with_a_long_time_as_a_standby_between_them_are_no_row() {
        waitUntil(Reason.DISCONNECTED, WAIT);
        now = now.plus(Duration.ofMinutes(10));

        assertThat(waitUntil(Reason.DISCONNECTED, WAIT)).isFalse();
    }

    private boolean waitUntil(Reason end, Duration length) {
        assertThat(change(State.STANDBY, State.SETTLING, Reason.GRANTED, Duration.ofSeconds(1)))
                .isFalse();
        return change(State.SETTLING, State.STANDBY, end, length);
    }

    private boolean change(State from, State to, Reason reason, Duration after) {
        now = now.plus(after);
        return waits.isRepeatedBy(from, to, reason, now);
    }
}

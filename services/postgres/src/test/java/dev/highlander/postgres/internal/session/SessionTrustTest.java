package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spi.Sent;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Until when a hold is trusted: a lease from the sending of the latest confirmed check, less what the machine slept. */
class SessionTrustTest {
    private static final long LEASE = Duration.ofSeconds(10).toNanos();
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualTime time = ManualTime.create();
    private final SessionTrust trust = new SessionTrust(time, LEASE);

    @Test
    void is_counted_from_the_sending_of_the_try_as_long_as_no_check_is_confirmed() {
        Sent asked = Sent.now(time);
        time.advance(SECOND);

        assertThat(trust.deadBy(asked)).isEqualTo(asked.at() + LEASE);
    }

    @Test
    void is_counted_from_the_sending_of_the_latest_check_that_was_confirmed() {
        Sent asked = Sent.now(time);
        time.advance(SECOND);
        Sent check = Sent.now(time);
        time.advance(SECOND);
        trust.raise(check);

        assertThat(trust.deadBy(asked)).isEqualTo(check.at() + LEASE);
    }

    @Test
    void is_not_less_for_a_hold_that_was_asked_for_after_that_check() {
        trust.raise(Sent.now(time));
        time.advance(SECOND);
        Sent asked = Sent.now(time);

        assertThat(trust.deadBy(asked)).isEqualTo(asked.at() + LEASE);
    }

    @Test
    void is_less_by_what_the_machine_has_slept_since_the_sending() {
        time.leap(SECOND);
        Sent asked = Sent.now(time);
        assertThat(trust.deadBy(asked)).as("slept before").isEqualTo(asked.at() + LEASE);

        time.leap(Duration.ofSeconds(3));
        assertThat(trust.deadBy(asked)).isEqualTo(asked.at() + LEASE - 3 * SECOND.toNanos());

        trust.raise(Sent.now(time));
        assertThat(trust.deadBy(asked)).isEqualTo(time.nanos() + LEASE);
    }
}

package dev.highlander.spi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Lease;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Until when a hold is trusted: a lease from the sending of the latest confirmed check, less what the machine slept. */
class TrustTest {
    private static final long LEASE = Duration.ofSeconds(10).toNanos();
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualTime time = ManualTime.create();
    private final Trust trust = new Trust(Lease.of(Duration.ofNanos(LEASE)), time);

    @Test
    void counts_for_nothing_before_the_first_check() {
        assertThat(trust.deadBy()).isEqualTo(Long.MIN_VALUE);
    }

    @Test
    void a_check_extends_a_hold_that_was_granted_before() {
        Trust hold = trust.orFrom(Sent.now(time));
        time.advance(SECOND);
        trust.extend(Moment.now(time));

        assertThat(hold.deadBy()).isEqualTo(time.nanos() + LEASE);
    }

    @Test
    void is_counted_from_the_sending_of_the_try_as_long_as_no_check_is_confirmed() {
        Sent asked = Sent.now(time);
        time.advance(SECOND);

        assertThat(trust.orFrom(asked).deadBy()).isEqualTo(asked.at() + LEASE);
    }

    @Test
    void is_counted_from_the_sending_of_the_latest_check_that_was_confirmed() {
        Sent asked = Sent.now(time);
        time.advance(SECOND);
        Sent check = Sent.now(time);
        time.advance(SECOND);
        trust.extend(check);

        assertThat(trust.orFrom(asked).deadBy()).isEqualTo(check.at() + LEASE);
    }

    @Test
    void is_not_less_for_a_hold_that_was_asked_for_after_that_check() {
        trust.extend(Sent.now(time));
        time.advance(SECOND);
        Sent asked = Sent.now(time);

        assertThat(trust.orFrom(asked).deadBy()).isEqualTo(asked.at() + LEASE);
    }

    @Test
    void is_less_by_what_the_machine_has_slept_since_the_sending() {
        time.leap(SECOND);
        Sent asked = Sent.now(time);
        assertThat(trust.orFrom(asked).deadBy()).as("slept before").isEqualTo(asked.at() + LEASE);

        time.leap(Duration.ofSeconds(3));
        assertThat(trust.orFrom(asked).deadBy()).isEqualTo(asked.at() + LEASE - 3 * SECOND.toNanos());

        trust.extend(Sent.now(time));
        assertThat(trust.orFrom(asked).deadBy()).isEqualTo(time.nanos() + LEASE);
    }
}

package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Intervals;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The numbers that {@code explain} prints. */
final class PostgresBoundsTest {
    private static PostgresBounds bounds(String lease) {
        return new PostgresBounds(Lease.of(Duration.parse("PT" + lease)));
    }

    private static void assertTime(Duration actual, String expected) {
        assertThat(actual).isEqualTo(Duration.parse("PT" + expected));
    }

    @Test
    void what_ten_seconds_come_to() {
        PostgresBounds bounds = bounds("10s");
        assertTime(bounds.stopBegins(), "6s");
        assertTime(bounds.stopBudget(), "3s");
        assertTime(bounds.childIsDead(), "10s");
        assertTime(bounds.settle(), "12.5s");
        assertTime(bounds.longestPoll(), "1.5s");
        assertTime(bounds.takeoverAfterCleanStop(), "0s");
        assertTime(bounds.takeoverAfterCrash(), "14s");
        assertTime(bounds.takeoverAfterSilence(), "27s");
        assertTime(bounds.takeoverAfterRestart(), "14s");
        assertTime(bounds.takeoverAfterOutage(1), "25s");
        assertTime(bounds.takeoverAfterOutage(5), "29s");
        assertTime(bounds.worstOverlap(), "0s");
        assertTime(bounds.longestRelease(), "10s");
        assertThat(bounds.connections()).isEqualTo(1);
        assertThat(bounds.statementsPerSecondRunning()).isEqualTo(0.5);
        assertThat(bounds.statementsPerSecondStandingBy()).isEqualTo(1.2);
    }

    /** Half a lease is less than a second: a waiting node then looks more often. */
    @Test
    void what_one_second_comes_to() {
        PostgresBounds bounds = bounds("1s");
        assertTime(bounds.longestPoll(), "0.75s");
        assertTime(bounds.takeoverAfterCrash(), "2s");
        assertTime(bounds.takeoverAfterSilence(), "3.3s");
        assertTime(bounds.takeoverAfterOutage(1), "3.75s");
        assertTime(bounds.takeoverAfterRestart(), "2.75s");
        assertThat(bounds.statementsPerSecondRunning()).isEqualTo(5);
        assertThat(bounds.statementsPerSecondStandingBy()).isEqualTo(4);
    }

    /** As a ledger allows it. */
    @Test
    void where_other_nodes_have_a_longer_lease_it_is_theirs_that_is_waited_for() {
        PostgresBounds bounds =
                new PostgresBounds(bounds("2s").lease(), bounds("10s").lease());
        assertTime(bounds.stopBegins(), "1.2s");
        assertTime(bounds.longestRelease(), "2s");
        assertTime(bounds.longestPoll(), "1.5s");
        assertTime(bounds.settle(), "12.5s");
        assertTime(bounds.takeoverAfterCrash(), "14s");
        assertTime(bounds.takeoverAfterSilence(), "27s");
        assertTime(bounds.takeoverAfterRestart(), "14s");
        assertThatThrownBy(() ->
                        new PostgresBounds(bounds("10s").lease(), bounds("2s").lease()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("10000 ms", "2000 ms");
    }

    /** What makes the others true: the child is dead before the server lets go, and the settle outlives it anyway. */
    @Test
    void for_every_lease_the_times_come_in_order() {
        for (long millis : List.of(500L, 501L, 999L, 1_999L, 2_000L, 2_001L, 10_000L, 3_600_000L)) {
            PostgresBounds bounds = new PostgresBounds(Lease.of(Duration.ofMillis(millis)));
            assertThat(bounds.stopBegins().plus(bounds.stopBudget())).isLessThan(bounds.childIsDead());
            assertThat(bounds.childIsDead()).isLessThan(Duration.ofMillis(Intervals.silenceMillis(bounds.lease())));
            assertThat(bounds.settle()).isGreaterThan(bounds.childIsDead());
            assertThat(bounds.takeoverAfterCleanStop()).isLessThan(bounds.takeoverAfterCrash());
            assertThat(bounds.takeoverAfterCrash()).isLessThan(bounds.takeoverAfterSilence());
        }
    }

    @Test
    void no_jitter_is_longer_than_the_longest() {
        Random random = new Random(1);
        PostgresBounds bounds = bounds("10s");
        for (int i = 0; i < 10_000; i++) {
            assertThat(Intervals.jittered(Intervals.poll(bounds.lease()), random.nextDouble()))
                    .isBetween(500_000_000L, bounds.longestPoll().toNanos());
        }
    }

    @Test
    void the_longest_lease_for_a_takeover_keeps_it_and_a_longer_one_does_not() {
        for (long millis : List.of(1_700L, 3_300L, 6_599L, 6_600L, 6_601L, 7_000L, 27_000L, 60_000L, 3_600_000L)) {
            Duration wanted = Duration.ofMillis(millis);
            Duration longest = PostgresBounds.longestLeaseFor(wanted);
            assertThat(new PostgresBounds(Lease.of(longest)).takeoverAfterSilence())
                    .isLessThanOrEqualTo(wanted);
            assertThat(new PostgresBounds(Lease.of(longest.plusMillis(10))).takeoverAfterSilence())
                    .as("lease %s for %s", longest, wanted)
                    .isGreaterThan(wanted);
        }
        assertThat(PostgresBounds.longestLeaseFor(Duration.ofSeconds(1))).isLessThan(Lease.MIN);
        assertTime(PostgresBounds.longestLeaseFor(Duration.ofSeconds(27)), "10s");
    }
}

package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.singleton.StopRules.CloseCall;
import dev.highlander.lock.Lease;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopRulesTest {
    private static final long MILLI = 1_000_000;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # same locks, same clock, inner has lost its lock, shared
            true,  true,  false, true
            false, true,  true,  true
            false, true,  false, false
            false, false, true,  false
            """)
    void a_loss_is_shared_on_the_same_locks_or_if_both_locks_are_lost(
            boolean sameLocks, boolean sameClock, boolean isLost, boolean expected) {
        assertThat(StopRules.sharesLoss(sameLocks, sameClock, isLost)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # by the outer child, after its stop, closes both, the child survives its kill, awaited
            true,  false, false, false, true
            true,  true,  true,  false, true
            false, true,  false, false, true
            false, false, false, true,  true
            false, false, false, false, false
            false, true,  true,  false, false
            false, false, true,  true,  false
            """)
    void a_close_is_awaited_only_if_the_outer_child_may_have_caused_it(
            boolean byChild, boolean afterStop, boolean closesBoth, boolean survivesKill, boolean expected) {
        assertThat(StopRules.mayWaitFor(new CloseCall(byChild, afterStop, closesBoth), survivesKill))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
    void only_the_shutdown_of_a_child_that_reserves_is_hurried(boolean shutsDown, boolean reserves, boolean expected) {
        assertThat(StopRules.hurriesChild(shutsDown, reserves)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # awaited | label | killed runs | steps
            false | false | false | [FREE_RESERVATION]
            false | true  | false | [REMOVE_LABEL, FREE_RESERVATION]
            false | false | true  | [STORE_OUTCOMES, AWAIT_LEFTOVERS, FREE_RESERVATION]
            false | true  | true  | [REMOVE_LABEL, STORE_OUTCOMES, AWAIT_LEFTOVERS, FREE_RESERVATION]
            true  | true  | true  | []
            """)
    void a_release_cleans_up_in_order_unless_it_is_awaited(
            boolean isAwaited, boolean hasLabel, boolean hasKilledRuns, String steps) {
        assertThat(StopRules.stepsBeforeRelease(isAwaited, hasLabel, hasKilledRuns))
                .hasToString(steps);
    }

    @ParameterizedTest
    @CsvSource({"5000, 1000, 5500", "0, 1000, 1500"})
    void a_release_ends_half_a_second_after_the_kill_by_a_supervisor(long killBy, long now, long expected) {
        assertThat(StopRules.releaseDeadline(killBy * MILLI, now * MILLI)).isEqualTo(expected * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"1600, 1200", "9000, 1333"})
    void a_killed_child_gets_a_third_of_the_remaining_time_or_of_a_second(long stuckAt, long expected) {
        assertThat(StopRules.survivesKillAt(1000 * MILLI, stuckAt * MILLI) / MILLI)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"10000, 9000, 12000", "10000, 60000, 12000", "99000, 9000, 12000"})
    void an_exit_is_halted_before_a_successor_has_settled(long deadBy, long now, long expected) {
        assertThat(StopRules.haltDuringExitAt(deadBy * MILLI, now * MILLI, Lease.DEFAULT))
                .isEqualTo(expected * MILLI)
                .isLessThan(Lease.DEFAULT.settle());
    }
}

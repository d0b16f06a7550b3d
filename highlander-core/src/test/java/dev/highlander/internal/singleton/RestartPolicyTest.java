package dev.highlander.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.internal.singleton.RestartPolicy.Intensity;
import dev.highlander.internal.singleton.SingletonMachine.Next;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Restart;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class RestartPolicyTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Exit FAILED = Exit.failed(new IllegalStateException());
    private static final Next IN_PLACE = new Next.InPlace();
    private static final Next UPWARDS = new Next.Over(false);
    private static final Next LOOP_UPWARDS = new Next.Over(true);
    private static final Next ASIDE = aside(60);

    private final Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(10));

    private static Next later(double seconds) {
        return new Next.Later((long) (seconds * SECOND));
    }

    private static Next aside(double seconds) {
        return new Next.Aside((long) (seconds * SECOND));
    }

    private static Intensity intensity(boolean inPlace, long standAside) {
        return new Intensity(2, 5 * SECOND, inPlace, standAside * SECOND);
    }

    /** One end after the other, with no time in between. */
    private static void check(RestartPolicy restarting, long second, Next... expected) {
        for (Next next : expected) {
            assertThat(restarting.after(FAILED, 0, second * SECOND))
                    .as("at " + second)
                    .isEqualTo(next);
        }
    }

    @Nested
    class Started {
        private RestartPolicy restarting(int max, boolean inPlace, long standAside) {
            return RestartPolicy.started(
                    Restart.ALWAYS, new Intensity(max, 5 * SECOND, inPlace, standAside * SECOND), backoff, () -> 0);
        }

        @Test
        void waits_double_up_to_the_longest() {
            check(restarting(3, false, 0), 0, later(1), later(2), later(4), later(8), later(10), later(10));
        }

        @Test
        void a_child_that_ran_for_the_longest_wait_begins_again_with_the_first() {
            RestartPolicy restarting = restarting(3, false, 0);
            restarting.after(FAILED, 0, 0);
            assertThat(restarting.after(FAILED, 10 * SECOND - 1, 0)).isEqualTo(later(2));
            assertThat(restarting.after(FAILED, 10 * SECOND, 0)).isEqualTo(later(1));
            assertThat(restarting.after(FAILED, 0, 0)).isEqualTo(later(2));
        }

        @Test
        void a_child_that_ran_for_the_longest_wait_and_was_then_stopped_begins_again_with_the_first() {
            RestartPolicy restarting = restarting(3, false, 0);
            check(restarting, 0, later(1), later(2));
            restarting.ran(10 * SECOND);
            check(restarting, 0, later(1));
        }

        @Test
        void the_fourth_end_in_a_row_leaves_the_key_to_others_and_so_does_each_one_after() {
            check(restarting(3, false, 60), 0, later(1), later(2), later(4), ASIDE, ASIDE, ASIDE);
        }

        @Test
        void a_longer_backoff_than_the_time_to_stand_aside_counts() {
            check(restarting(3, false, 9), 0, later(1), later(2), later(4), aside(9), aside(10));
        }

        @Test
        void a_child_that_ran_well_begins_again() {
            RestartPolicy restarting = restarting(1, false, 60);
            check(restarting, 0, later(1), ASIDE);
            assertThat(restarting.after(FAILED, 10 * SECOND, 0)).isEqualTo(later(1));
        }

        @Test
        void in_place_one_too_many_leaves_the_key_to_others_each_time() {
            RestartPolicy restarting = restarting(2, true, 60);
            check(restarting, 0, IN_PLACE, IN_PLACE, ASIDE);
            check(restarting, 61, IN_PLACE, IN_PLACE, ASIDE);
        }

        @Test
        void in_place_and_without_standing_aside_the_backoff_decides() {
            check(restarting(1, true, 0), 0, IN_PLACE, later(1), IN_PLACE, later(2));
        }
    }

    @Nested
    class Wrapped {
        @Test
        void in_place_the_restarts_of_a_window_are_counted() {
            RestartPolicy restarting = RestartPolicy.wrapped(Restart.ALWAYS, intensity(true, 60));
            check(restarting, 0, IN_PLACE, IN_PLACE);
            check(restarting, 6, IN_PLACE, IN_PLACE);
            check(restarting, 12, IN_PLACE);
            check(restarting, 17, IN_PLACE);
            check(restarting, 17, ASIDE);
        }

        @Test
        void one_too_many_stands_aside_first_and_then_goes_upwards() {
            RestartPolicy restarting = RestartPolicy.wrapped(Restart.ALWAYS, intensity(true, 60));
            check(restarting, 0, IN_PLACE, IN_PLACE, ASIDE);
            check(restarting, 60, IN_PLACE, IN_PLACE, LOOP_UPWARDS);
            check(restarting, 60, IN_PLACE, IN_PLACE, LOOP_UPWARDS);
            check(restarting, 100_000, IN_PLACE, IN_PLACE, LOOP_UPWARDS);
        }

        @Test
        void it_stands_aside_again_once_the_child_has_run_for_as_long_as_that() {
            for (boolean stopped : List.of(false, true)) {
                RestartPolicy restarting = RestartPolicy.wrapped(Restart.ALWAYS, intensity(true, 60));
                check(restarting, 0, IN_PLACE, IN_PLACE, ASIDE);
                restarting.ran(60 * SECOND - 1);
                check(restarting, 60, IN_PLACE, IN_PLACE, LOOP_UPWARDS);
                if (stopped) {
                    restarting.ran(60 * SECOND);
                    check(restarting, 120, IN_PLACE, IN_PLACE, ASIDE);
                } else {
                    assertThat(restarting.after(FAILED, 60 * SECOND, 120 * SECOND))
                            .isEqualTo(IN_PLACE);
                    check(restarting, 120, IN_PLACE, ASIDE);
                }
            }
        }

        @Test
        void not_in_place_every_end_goes_upwards_but_one_that_is_one_too_many() {
            RestartPolicy restarting = RestartPolicy.wrapped(Restart.ALWAYS, intensity(false, 60));
            check(restarting, 0, UPWARDS, UPWARDS, ASIDE);
            check(restarting, 60, UPWARDS, UPWARDS, LOOP_UPWARDS, UPWARDS);
        }

        @Test
        void without_a_time_to_stand_aside_all_goes_upwards() {
            check(
                    RestartPolicy.wrapped(Restart.ALWAYS, intensity(true, 0)),
                    0,
                    IN_PLACE,
                    IN_PLACE,
                    LOOP_UPWARDS,
                    IN_PLACE);
            check(
                    RestartPolicy.wrapped(Restart.ALWAYS, intensity(false, 0)),
                    0,
                    UPWARDS,
                    UPWARDS,
                    LOOP_UPWARDS,
                    UPWARDS);
        }

        @Test
        void what_was_asked_to_end_counts_for_nothing() {
            RestartPolicy restarting = RestartPolicy.wrapped(Restart.ALWAYS, intensity(true, 60));
            for (int i = 0; i < 100; i++) {
                restarting.ran(SECOND);
            }
            check(restarting, 0, IN_PLACE, IN_PLACE, ASIDE);
        }
    }

    @Test
    void the_spec_says_which_ends_are_restarted() {
        for (boolean inPlace : List.of(false, true)) {
            Intensity intensity = intensity(inPlace, 60);
            for (RestartPolicy onFailure : List.of(
                    RestartPolicy.started(Restart.ON_FAILURE, intensity, backoff, () -> 0),
                    RestartPolicy.wrapped(Restart.ON_FAILURE, intensity))) {
                for (int i = 0; i < 10; i++) {
                    assertThat(onFailure.after(Exit.completed(), 0, 0)).isEqualTo(UPWARDS);
                }
                assertThat(onFailure.after(FAILED, 0, 0))
                        .as("completions do not count")
                        .isNotEqualTo(ASIDE);
            }
            for (RestartPolicy never : List.of(
                    RestartPolicy.started(Restart.NEVER, intensity, backoff, () -> 0),
                    RestartPolicy.wrapped(Restart.NEVER, intensity))) {
                assertThat(never.after(FAILED, 0, 0)).isEqualTo(UPWARDS);
            }
        }
        assertThat(RestartPolicy.wrapped(Restart.ALWAYS, intensity(true, 60)).after(Exit.completed(), 0, 0))
                .isEqualTo(IN_PLACE);
    }

    @Test
    void chance_shortens_a_wait_by_up_to_half() {
        assertThat(backoff.nanos(0, 0)).isEqualTo(SECOND);
        assertThat(backoff.nanos(0, 0.5)).isEqualTo(SECOND * 3 / 4);
        assertThat(backoff.nanos(0, 0.999999)).isBetween(SECOND / 2, SECOND / 2 + SECOND / 1000);
    }

    @Test
    void no_count_of_failures_overflows() {
        Backoff longest = new Backoff(Duration.ofNanos(1), Duration.ofDays(1));
        long last = 0;
        for (int failures = 0; failures < 10_000; failures++) {
            long wait = longest.nanos(failures, 0);
            assertThat(wait).isBetween(last, Duration.ofDays(1).toNanos());
            last = wait;
        }
        assertThat(last).isEqualTo(Duration.ofDays(1).toNanos());
        assertThat(longest.nanos(Integer.MAX_VALUE, 0)).isEqualTo(last);
    }

    @Test
    void a_backoff_out_of_range_is_refused_with_the_range() {
        for (Duration[] bad : new Duration[][] {
            {Duration.ZERO, Duration.ofSeconds(1)},
            {Duration.ofSeconds(-1), Duration.ofSeconds(1)},
            {Duration.ofSeconds(2), Duration.ofSeconds(1)},
            {Duration.ofSeconds(1), Duration.ofDays(1).plusNanos(1)}
        }) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new Backoff(bad[0], bad[1]))
                    .withMessageContaining(DurationText.of(bad[0]) + " to " + DurationText.of(bad[1]));
        }
    }

    @Test
    void a_time_to_stand_aside_is_zero_to_a_day() {
        Duration day = Duration.ofDays(1);

        assertThat(RestartPolicy.nanosAside(Duration.ZERO)).isZero();
        assertThat(RestartPolicy.nanosAside(day)).isEqualTo(day.toNanos());
        assertThatIllegalArgumentException().isThrownBy(() -> RestartPolicy.nanosAside(Duration.ofNanos(-1)));
        assertThatIllegalArgumentException().isThrownBy(() -> RestartPolicy.nanosAside(day.plusNanos(1)));
    }
}

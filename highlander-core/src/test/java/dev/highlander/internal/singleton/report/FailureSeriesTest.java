package dev.highlander.internal.singleton.report;

import static dev.highlander.internal.request.Trouble.Kind.WORK_FAILED;
import static dev.highlander.internal.request.Trouble.Kind.WORK_KEEPS_FAILING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.Trouble;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailureSeriesTest {
    private static final Optional<Duration> LISTENER = Optional.empty();
    private static final Optional<Duration> POLLER = Optional.of(Duration.ofMinutes(59));
    private static final Optional<Duration> HOURLY_POLLER = Optional.of(Duration.ofHours(1));

    private FailureSeries series = FailureSeries.NONE;

    @Test
    void an_idle_poller_has_no_trouble() {
        pollCleanly(10);

        assertThat(kindAt(86_400)).isEmpty();
    }

    @Test
    void three_failures_are_a_problem_once_they_span_a_minute() {
        failAt(POLLER, 0, 1, 59);
        assertThat(kindAt(600)).contains(WORK_FAILED);

        series = FailureSeries.NONE;
        failAt(POLLER, 0, 60);
        assertThat(kindAt(60)).contains(WORK_FAILED);
        failAt(POLLER, 60);
        assertThat(kindAt(86_400)).contains(WORK_KEEPS_FAILING);
    }

    @Test
    void the_report_has_the_count_and_the_last_cause() {
        failAt(POLLER, 0);
        series = series.afterFailure(1, "java.net.ConnectException", POLLER, false);

        assertThat(series.trouble(1).orElseThrow().text()).contains(" 2 ", "java.net.ConnectException");
    }

    @Test
    void only_three_clean_polls_in_a_row_end_a_series() {
        for (int second = 0; second <= 60; second += 30) {
            failAt(POLLER, second);
            pollCleanly(2);
        }
        assertThat(kindAt(60)).contains(WORK_KEEPS_FAILING);

        pollCleanly(1);
        assertThat(kindAt(60)).isEmpty();
        failAt(POLLER, 90);
        assertThat(kindAt(90)).contains(WORK_FAILED);
    }

    @Test
    void the_last_poll_decides_if_polls_are_an_hour_apart() {
        failAt(HOURLY_POLLER, 0);
        assertThat(kindAt(0)).contains(WORK_KEEPS_FAILING);

        pollCleanly(1);
        assertThat(kindAt(3600)).isEmpty();
    }

    /** Kafka's default error handler tries a record ten times before it skips it. */
    @Test
    void a_quiet_listener_that_skips_two_bad_records_five_minutes_apart_has_only_notes() {
        for (int begin : new int[] {0, 300}) {
            for (int attempt = 0; attempt < 10; attempt++) {
                failAt(LISTENER, begin + attempt);
                assertThat(kindAt(begin + attempt)).contains(WORK_FAILED);
            }
            assertThat(kindAt(begin + 9 + 120)).isEmpty();
        }
    }

    @Test
    void the_problem_of_a_listener_ends_after_two_minutes_without_a_failure() {
        failAt(LISTENER, 0, 119, 238);

        assertThat(kindAt(238 + 119)).contains(WORK_KEEPS_FAILING);
        assertThat(kindAt(238 + 120)).isEmpty();
    }

    @Test
    void a_handler_that_fails_each_file_is_a_problem_despite_the_clean_polls_between() {
        for (int second = 0; second <= 60; second += 6) {
            failInHandlerAt(POLLER, second);
            pollCleanly(5);
        }

        assertThat(kindAt(60 + 119)).contains(WORK_KEEPS_FAILING);
        assertThat(kindAt(60 + 120)).isEmpty();
    }

    @Test
    void a_bad_file_every_five_minutes_is_only_a_note() {
        for (int second = 0; second <= 900; second += 300) {
            failInHandlerAt(POLLER, second);
            pollCleanly(3);
            assertThat(kindAt(second + 119)).contains(WORK_FAILED);
        }
    }

    @Test
    void a_handler_that_fails_in_each_poll_is_a_problem_if_these_are_five_minutes_apart() {
        for (int second = 0; second <= 600; second += 300) {
            failInHandlerAt(POLLER, second);
        }

        assertThat(kindAt(899)).contains(WORK_KEEPS_FAILING);
    }

    @Test
    void one_clean_poll_of_an_hourly_poller_ends_the_failures_of_its_handler_too() {
        failInHandlerAt(HOURLY_POLLER, 0);
        pollCleanly(1);

        assertThat(kindAt(1)).isEmpty();
    }

    private void failInHandlerAt(Optional<Duration> interval, int second) {
        series = series.afterFailure(TimeUnit.SECONDS.toNanos(second), "java.io.IOException", interval, true);
    }

    private void failAt(Optional<Duration> interval, int... seconds) {
        for (int second : seconds) {
            series = series.afterFailure(
                    TimeUnit.SECONDS.toNanos(second), "java.io.IOException", interval, interval.isEmpty());
        }
    }

    private void pollCleanly(int polls) {
        for (int i = 0; i < polls; i++) {
            series = series.afterCleanPoll();
        }
    }

    private Optional<Trouble.Kind> kindAt(int second) {
        return series.trouble(TimeUnit.SECONDS.toNanos(second)).map(Trouble::kind);
    }
}
